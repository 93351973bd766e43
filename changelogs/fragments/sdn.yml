---
minor_changes:
  - >-
    pve_sdn - checks the bridges, tunnels, DHCP servers and BGP sessions of every node after a change, and fails if one is
    missing. ``verify.yml`` and the alerts have the same checks, with the IDs ``vnet``, ``tunnel``, ``dhcp``, ``frr`` and ``bgp``.
  - >-
    sdn - names each guest that loses its VNet, uplink, tunnel, gateway, NAT or DHCP. If a running guest would lose one of them
    only because an option is omitted, the change is refused.
  - >-
    pve_firewall - validation warns if the firewall drops traffic that Ceph, SDN, migration or another feature needs, and shows
    the missing rule. Set ``pve_firewall_feature_rules`` to have these rules added.
  - pve_firewall - refuses a change that would drop the SDN or Ceph traffic of running guests. To allow it, set
    ``pve_firewall_allow_disconnect``, or ``allow_disconnect`` in the firewall modules.
bugfixes:
  - >-
    pve_sdn - disables Debian's unconfigured ``dnsmasq.service`` if a zone has DHCP. That service kept the zone's DHCP server
    from starting after the second SDN change.
  - >-
    pve_sdn - removes the NAT rules of a subnet when ``snat`` is turned off, and warns about rules that earlier changes left
    behind.
  - sdn - refuses to apply while a node has pending changes to its host network, instead of activating them.
  - sdn - applies the configuration again if the last reload of a node failed, even if Proxmox VE reports the zones as
    available.
  - >-
    sdn - check mode no longer promises to remove a subnet with assigned IPAM addresses, or to change the IPAM of a zone with
    subnets.
  - >-
    pve_gather - lists the packages that SDN needs and the address of a QDevice, so validation no longer warns that they are
    missing.
  - The NAT examples now work for guests that have a firewall. If you copied one, add the conntrack rule that validation shows.
  - firewall_confirm - retries if a busy node is still loading the rules, instead of failing at once.
