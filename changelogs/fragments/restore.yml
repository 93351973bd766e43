---
minor_changes:
  - >-
    ``playbooks/restore.yml`` restores some guests, or the whole site on new machines. ``playbooks/drill.yml`` proves that backups
    boot, and the report shows it. The modules are ``guest_backup``, ``guest_restore``, ``guest_drill`` and ``pbs_backup_info``.
  - Upgrades, the removal of a guest and ``verify.yml`` can require recent backups.
  - >-
    If ``site.yml`` creates a guest whose VMID and name have backups, it says so and protects the latest one. To turn that off, set
    ``pve_guest_protect_backups`` to ``false``.
