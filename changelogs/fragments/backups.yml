---
minor_changes:
  - >-
    pve_backup - key files may be encrypted with Ansible Vault.
  - >-
    pbs_datastore - ``overwrite_in_use`` takes over the S3 datastore of a lost server.
breaking_changes:
  - >-
    pve_backup - if AWX has set up your encrypted backups, the only copy of the key is ``/etc/pve/priv/storage/ID.enc``. **Save
    it now.** The role no longer generates a key that it cannot keep.
  - >-
    pbs_user - repeat earlier password changes with ``update_password``. They had no effect.
  - >-
    pbs_s3_endpoint - a changed ``put_rate_limit`` is refused, because the server ignores it. ``recreate`` applies it to an
    endpoint that no datastore uses.
  - >-
    pbs_datastore - on the server itself, ``reuse_datastore`` is now the default for a datastore found on a disk of
    ``pbs_disk``, and for S3 with an empty cache. Without it, garbage collection removed the data of the backups in the bucket.
security_fixes:
  - >-
    pbs_user - removes the ACL entries of a removed user. A new user of that name inherited them.
bugfixes:
  - >-
    backup_job - manages and gathers the jobs in ``vzdump.cron``, under lasting names. The first change of such a job moves it
    to ``jobs.cfg``.
  - >-
    pbs_datastore - refuses to remove a datastore in use, and to reuse an S3 bucket over local chunks, which the server would
    erase. It fails for a datastore that a failed S3 refresh has left in maintenance mode.
