minor_changes:
  - >-
    With HA, the validation warns if all links of corosync use one bond, or if the preferred link shares a network, bond or NIC
    with Ceph or migrations. Nodes with a single NIC get one warning.
  - The validation warns if migrations do not use the network with the purpose ``migration``. The manual explains each purpose.
  - >-
    The validation warns about a host with another MTU than the rest of its subnet, about jumbo frames on a bond without ``mtu``,
    and about a VLAN interface that takes a VLAN away from the guests of a bridge.
  - The validation warns about LDAP and Active Directory realms without verified TLS, and about one subscription key on several hosts.
  - The validation proposes ``pve_datacenter_node_dns`` for ``pve_host_dns``, and ``pve_power_bmc`` for a BMC without disks to install on.
  - One interface of ``node_network``, ``pve_network_interfaces`` or ``pbs_server_interfaces`` can be removed with the state ``absent``.
  - The health check ``corosync-timeout`` warns if a large cluster needs a lower ``token_coefficient``.
bugfixes:
  - The validation no longer crashes on an invalid item of ``pve_ha_guests``, or on a ``vlan_raw_device`` that is no text.
  - >-
    The examples no longer migrate over corosync's preferred link, put Ceph on it, or use plain LDAP. If you have copied one,
    follow the new warnings.
  - The error about an MTU that is too large names all layers that need it, and no longer claims that a VLAN without ``mtu`` has 1500.
  - The warning about a tagged management VLAN and the installer is printed once for all hosts.
  - The warning about slow LACP also finds the bond of an Open vSwitch port that only its bridge lists.
