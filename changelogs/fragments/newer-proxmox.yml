minor_changes:
  - Proxmox VE 9.3 - New are negative node affinity (``exclude`` and ``avoid`` in ``pve_ha_placement``), the ``expression`` of
    notification matchers, ``token_policy``, ``unique`` and ``enforce`` in ``next_id``, VNets in pools, the content types ``vm-vol``,
    ``vm-state`` and ``ct-vol``, the storage type ``nvmeof``, ``managed_multipath``, the module ``multipath_lun``, the Ceph flag
    ``noautoscale``, Ceph Umbrella, and a bond and a VLAN in ``pve_install_answer``. None of it has run on 9.3.
  - The virtual rack and rehearsals play Proxmox VE 9.3. ``RACK_PROXMOX=9.2`` selects the earlier release.
  - site.yml, plan.yml - They warn once of a Proxmox VE that is newer than the tested one.
bugfixes:
  - Resource modules - Keys, values and kinds that the collection does not know survive every write. ``overridden`` keeps such items.
    ``gathered`` and ``gather.yml`` leave them out with a note, where they used to return an item with another meaning. On a
    backup server, that includes removable datastores, and sync jobs with an encryption key.
  - pve_ceph - An unknown release of Ceph no longer gets the repository of an older one.
  - guest_restore, guest_drill - They work with the guest identities of Proxmox VE 9.3, and with an enforced range of VMIDs.
  - node_maintenance, guest_migrate - They do not choose or accept a node that is too old for the identity of a guest.
  - vm, container - A clone for such a node, and a new VMID outside an enforced range, are refused before any change.
  - token - What the token policy forbids is refused before any change, and an expiration date that it demands is not reset.
  - Firewall rules - A new rule with several ICMP types in ``dport``, or a service name there, is refused on Proxmox VE 9.3, which
    would not apply it. Older releases get a warning.
  - node_network - The gateway and addresses of an interface in a VRF no longer count as duplicates.
  - pve_ceph - ``libpve-storage-perl`` 9.1.8 also counts as too old for the long keys of Ceph.
