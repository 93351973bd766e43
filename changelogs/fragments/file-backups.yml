---
minor_changes:
  - >-
    pve_backup - ``pve_backup_files`` schedules backups of the nodes' configuration and of directories in guests, to a backup
    server or an NFS share (module ``file_backup``).
  - >-
    pbs_server - a reinstalled server takes over a disk or ZFS pool of ``pbs_server_disks`` that holds a datastore.
  - >-
    pbs_server - stops before it creates an empty datastore that a sync job with ``remove_vanished`` would copy over the backups
    of another server.
