---
minor_changes:
  - The validation, the plan, ``backup_job`` and ``pbs_prune_job`` warn of jobs that prune each other's backups, and say what is kept.
bugfixes:
  - >-
    backup_job - the two jobs of the example pruned each other's backups. If you have copied them, give both one retention, or
    separate guests.
  - guest_backup - no longer fails if the guest already has as many backups as the retention of the storage keeps.
