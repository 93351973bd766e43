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
      pve_restore_before:
        type: str
        description: >-
          Use the last backups before this time, such as V(2026-11-21) or V(2026-11-21T14:30+01:00). A time without an offset
          is read as UTC.
      pve_restore_replace:
        type: list
        elements: str
        default: []
        description: >-
          Existing guests that may be replaced, each by VMID and name, such as V(110 web). The current data of these guests is
          lost. Only valid as an extra variable.
      pve_restore_backup_storage:
        type: str
        description: Restrict the search for backups to this storage.
      pve_restore_storages:
        type: dict
        default: {}
        description: Maps the original storages to the storages to restore to. V(*) matches all other storages.
      pve_restore_check_space:
        type: bool
        default: true
        description: >-
          Check that the target storages have enough free space. A storage with compression may need less space than
          estimated.
      pve_restore_spare_vmid:
        type: int
        default: 9000000
        description: Lowest VMID to use for the test restore that runs before a guest is replaced.
      pve_restore_parallel:
        type: int
        default: 4
        description: Number of nodes that restore at the same time.
