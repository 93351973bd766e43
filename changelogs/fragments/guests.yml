---
breaking_changes:
  - Guest firewalls - a firewall that you declare filters traffic, and does so before a new guest starts. Set ``enable`` for an
    existing guest with rules, ``firewall=false`` on interfaces that stay unfiltered, and ``enable`` in ``pve_firewall_options``.
  - Firewall - a rule cannot end up behind an unlisted one that differs only in its action. Add the old rule with
    ``state=absent``, as the message shows.
  - Firewall - an enabled firewall gets the rules that Ceph, SDN, migration and the blacklist need, and a disabled one gets none.
    Enable it through ``pve_firewall_options``. To write these rules yourself, set ``pve_firewall_feature_rules=false``.
  - HA - a guest only fails over to nodes with its disks, bridges and VLANs. Use ``how=pin`` in entries that allow other nodes. To
    drain an HA guest with an unreplicated local disk, give it the policy ``interrupt``.
  - Drains and migrations - a running guest does not move to a node that lacks its VLAN, or the CPU model for ``cpu=host``. Add
    the VLAN, choose a common CPU type, or give the guest the policy ``interrupt``.
  - Network - a VLAN interface below a bridge cannot cut off running guests. Put it on the bridge, such as ``vmbr0.94``.
  - Guests - no guest starts with the address of a running one, or is built from an image that differs from its ``checksum`` or
    ``url``. Choose another address, or give the image a new name.
  - Guests - a key in the entry of a new guest that cannot take effect is refused, and so is a ``running`` that contradicts the
    guest's HA ``state``. Remove or correct the key that the message names.
  - Containers - changed ``ssh_keys`` and ``password`` are applied, also in clones. Start the container for that, or set
    ``update_password=on_create`` to keep its login.
  - Replication - a new job cannot fail for ever because its target lacks the guest's storage. Create the pool there first.
  - Replication - no run succeeds while the replica is on another node than the inventory says. An edited ``target`` is refused,
    because Proxmox would keep the old one. Add a job with a new ID.
minor_changes:
  - guest_firewall - rules accept ``state=absent``.
  - verify.yml - add the checks ``ha-placement``, ``shadowed-rule``, ``guest-firewall`` and ``replication-target``.
bugfixes:
  - pve_guest - the VRRP rules and the IP filter of a guest lose the peers and addresses that the inventory has dropped.
  - pve_ha - apply ``failback=false`` on Proxmox VE 8 to a guest that is in no entry of ``pve_ha_placement``.
