---
minor_changes:
  - >-
    ``verify.yml``, the report and the health monitor warn of a backup server's job or garbage collection that has ended with
    warnings, hangs, or has not started an hour after it was due.
  - pbs_info - the jobs in ``health`` also describe their warnings, missing chunks, their next run and a running task.
breaking_changes:
  - >-
    ``verify.yml`` fails if the last garbage collection of a backup server has found that backups lack chunks. The health monitor
    reports that as critical. ``site.yml`` and ``upgrade.yml`` are not affected.
