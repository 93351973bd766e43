---
major_changes:
  - >-
    ``restore.yml`` restores some guests, or the whole site on new machines. ``drill.yml`` proves that backups boot, and the
    report shows it. The modules are ``guest_backup``, ``guest_restore``, ``guest_drill`` and ``pbs_backup_info``.
minor_changes:
  - >-
    Upgrades, the removal of a guest and ``verify.yml`` can require recent backups.
breaking_changes:
  - >-
    pve_guest - if a new guest has the VMID and name of a backup, the run says so and protects the latest one from pruning. To
    turn that off, set ``pve_guest_protect_backups: false``.
