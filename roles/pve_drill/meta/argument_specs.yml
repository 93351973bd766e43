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
      pve_drill_timeout:
        type: int
        default: 600
        description: Time limit in seconds for a copy to boot and pass its check.
      pve_drill_backup_storage:
        type: str
        description: Restrict the search for backups to this storage.
      pve_drill_storages:
        type: dict
        default: {}
        description: Maps the storages of the original guests to the storages for their copies. V(*) matches all other storages.
      pve_drill_check_space:
        type: bool
        default: true
        description: Require that the storages have room for the full size of a VM's disks, even with thin provisioning.
      pve_drill_spare_vmid:
        type: int
        default: 9000000
        description: Lowest VMID to use for the temporary copies.
      pve_drill_parallel:
        type: int
        default: 1
        description: >-
          Number of nodes that run a drill at the same time. The space check does not count the copies that other nodes
          are restoring to the same shared storage.
