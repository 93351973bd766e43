---
minor_changes:
  - >-
    ``verify.yml``, the watch and the report share one table of checks (``docs/health.md``). The watch now also reports services,
    storages, file systems, disks, pools, HA, and the datastores and the certificate of a backup server. Run ``alerts.yml`` on
    all hosts to update it. Open problems are not sent again.
  - The variable ``pve_verify_known`` accepts a problem by its ID, with a reason.
  - >-
    The verification and the report tell a cause once, with its consequences. ``verify.yml`` warns of worn disks, readings that
    hang, filling storages, missing backups, and the disks of backup servers.
  - >-
    Certificates get a warning in their last 14 days everywhere, where the report had 30 and the watch 12. The report follows
    ``pve_alerts_full_percent`` and ``pve_alerts_backup_max_age``.
bugfixes:
  - The watch and ``verify.yml`` notice a bond member that has left its LACP group or has vanished.
  - The heartbeat stops while the watch of any node cannot read.
  - A node in ``pve_verify_members`` that ``--limit`` leaves out is no longer said to be unreachable over SSH.
