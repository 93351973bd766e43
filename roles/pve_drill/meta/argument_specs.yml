---
argument_specs:
  main:
    version_added: 0.2.0
    short_description: Test that backups can be restored and booted
    description:
      - Restores guests under spare VMIDs, boots the copies without a network, and removes them.
    options:
      pve_drill_guests:
        type: list
        elements: str
        description:
          - VMIDs or names of the guests to test. By default, the least recently tested guests.
          - If several guests have a name, it means those that have a backup.
      pve_drill_count:
        type: int
        default: 3
        description: Number of guests to test if O(pve_drill_guests) is not set.
      pve_drill_checks:
        type: dict
        default: {}
        description: Maps a VMID or guest name to a command, such as V(pg_isready), that must succeed in the copy of that guest.
      pve_drill_timeout:  # generated
        type: int
        default: 600
        description: Time limit in seconds for a copy to boot and pass its check.
      pve_drill_backup_storage:  # generated
        type: str
        description: The only storage on which to look for backups. By default, all storages for backups have to answer.
      pve_drill_storages:  # generated
        type: dict
        default: {}
        description: New storages for the volumes, by the names of the old ones. The key V(*) stands for all others.
      pve_drill_check_space:  # generated
        type: bool
        default: true
        description: Require that the storages have room. A storage that compresses may need less than estimated. A backup
          server does not tell how much of a VM's disk is used. If the whole disk does not fit on a thin storage, a restore
          only warns, but a drill fails.
      pve_drill_spare_vmid:  # generated
        type: int
        default: 9000000
        description: Temporary copies, for a drill or for the trial before a replacement, get the first VMID from this one
          on that has no guest and no volume. If the datacenter option C(next-id) enforces a range without this VMID, they
          get the last free VMID of that range.
      pve_drill_parallel:
        type: int
        default: 1
        description: >-
          Number of nodes that run a drill at the same time. The space check does not count the copies that other nodes
          are restoring to the same shared storage.
