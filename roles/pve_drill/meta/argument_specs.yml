---
argument_specs:
  main:
    version_added: 0.2.0
    short_description: Prove that backups can be restored and boot
    description:
      - Restores guests under spare VMIDs, boots the copies without a network, and removes them.
    options:
      pve_drill_guests:
        type: list
        elements: str
        description: VMIDs or names of the guests to test. By default, those that were tested longest ago.
      pve_drill_count:
        type: int
        default: 3
        description: Number of guests to test without O(pve_drill_guests).
      pve_drill_checks:
        type: dict
        default: {}
        description: Commands by VMID or name, each of which has to succeed in the copy of that guest, such as V(pg_isready).
      pve_drill_timeout:
        type: int
        default: 600
        description: Seconds for a copy to boot and pass its check.
      pve_drill_backup_storage:
        type: str
        description: The only storage on which to look for backups.
      pve_drill_storages:
        type: dict
        default: {}
        description: Storages for the copies, by the storages of their guests. V(*) stands for all others.
      pve_drill_check_space:
        type: bool
        default: true
        description: Require that the storages have room for the whole disks of a VM, even if they are thin.
      pve_drill_spare_vmid:
        type: int
        default: 9000000
        description: First VMID for the copies.
      pve_drill_parallel:
        type: int
        default: 1
        description: >-
          Number of nodes that have a copy at the same time. On a shared storage, they do not know of each other's needs.
