---
minor_changes:
  - >-
    A guest's job in ``pve_backup_files`` can reach the backup server at another ``server`` and ``port``. ``site.yml`` tests a new
    or changed one with a small backup, unless it has ``test: false``.
  - If Proxmox Backup Server does not start, the role ``pbs_server`` shows its journal.
bugfixes:
  - >-
    ``pbs_datastore`` refuses a new maintenance message with a comma, which the server cannot store.
  - >-
    ``pbs_user`` refuses a password for a new user outside the realm ``pbs``. For ``NAME@pam``, it replaced the password of the
    Linux account.
  - >-
    Gathering has a note for each setting of a backup server that it leaves out, such as the ``active-encryption-key`` of a push
    job. A server that is rebuilt without it pushes unencrypted backups.
  - >-
    ``pbs_namespace`` skips a datastore that is offline with a warning. With ``overridden``, it keeps namespaces that contain
    backups, and ``deleted`` refuses them before it removes anything.
  - >-
    Calendar events are checked as Proxmox parses them: ``daily UTC`` is valid, and ``Daily``, ``tues`` and ``17..8:00`` are not.
