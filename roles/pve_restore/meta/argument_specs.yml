---
argument_specs:
  main:
    version_added: 0.2.0
    short_description: Restore guests from their backups
    description:
      - Restores some or all guests, on several nodes at a time, and starts them in their order.
      - C(playbooks/restore.yml) also builds the rest of the site around them.
    options:
      pve_restore_guests:
        type: list
        elements: dict
        description: >-
          Guests to restore. An item can be just a VMID or a name. The node and the state default to the values in C(pve_guests).
          Without this variable, the whole site is restored.
        options:
          vmid:
            type: int
            description: Original VMID of the guest.
          name:
            type: str
            description: Name of the guest.
          backup:
            type: str
            description: Volume ID of the backup. By default, the latest one.
          before:
            type: str
            description: Use the last backup before this time, instead of O(pve_restore_before).
          new_vmid:
            type: int
            description: Restore the guest under this VMID.
          node:
            type: str
            description: Node of the guest.
          start:
            type: bool
            description: Start the guest.
          onboot:
            type: bool
            description: Start the guest when its node boots.
          unique:
            type: bool
            description: Give the guest new MAC addresses.
      pve_restore_confirm:
        type: str
        version_added: 0.4.0
        description: >-
          Name of the cluster, or of a standalone node. Required to restore the whole site, except in check mode.
          Pass it with C(-e), because an inventory must not have it.
      pve_restore_site:
        type: bool
        description: >-
          Rebuild the site and restore all missing guests, even if O(pve_restore_guests) is set. That variable then only lists
          the guests that need special settings.
      pve_restore_exclude:
        type: list
        elements: int
        default: []
        description: >-
          VMIDs that a restore of the whole site leaves out. If these guests are in the inventory, they are created empty.
      pve_restore_before:  # generated
        type: str
        description: Take the last backups before this time, such as V(2026-11-21) or V(2026-11-21T14:30+01:00). A time
          without an offset is read as UTC.
      pve_restore_replace:
        type: list
        elements: str
        default: []
        description: >-
          Existing guests that may be replaced, each by VMID and name, such as V(110 web). The current data of these guests is
          lost. Only valid as an extra variable.
      pve_restore_backup_storage:  # generated
        type: str
        description: The only storage on which to look for backups. By default, all storages for backups have to answer.
      pve_restore_storages:  # generated
        type: dict
        default: {}
        description: New storages for the volumes, by the names of the old ones. The key V(*) stands for all others.
      pve_restore_check_space:  # generated
        type: bool
        default: true
        description: Require that the storages have room. A storage that compresses may need less than estimated. A backup
          server does not tell how much of a VM's disk is used. If the whole disk does not fit on a thin storage, a restore
          only warns, but a drill fails.
      pve_restore_spare_vmid:  # generated
        type: int
        default: 9000000
        description: Temporary copies, for a drill or for the trial before a replacement, get the first VMID from this one
          on that has no guest and no volume. If the datacenter option C(next-id) enforces a range without this VMID, they
          get the last free VMID of that range.
      pve_restore_parallel:
        type: int
        default: 4
        description: Number of nodes that restore at the same time.
