---
bugfixes:
  - >-
    Migrations, shutdowns, snapshots, backups and other tasks no longer fail with ``can't lock file`` right after a VM was rolled back,
    or stopped and started. They wait for the lock for about a minute.
  - accept.yml - the stage ``function`` no longer fails on a VM's lock in a healthy cluster, or blames the network for it.
  - guest_rollback - waits for the start of the guest, and warns if it fails.
