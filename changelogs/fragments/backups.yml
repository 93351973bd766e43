---
breaking_changes:
  - >-
    pve_backup - if AWX has set up your encrypted backups, the only copy of the key is ``/etc/pve/priv/storage/ID.enc``.
    **Save it now.** The role no longer generates a key that it cannot keep.
  - >-
    pbs_user - repeat earlier password changes with ``update_password``. They had no effect.
  - >-
    pbs_s3_endpoint - set ``recreate`` to change ``put_rate_limit``. The server ignores an update.
minor_changes:
  - >-
    pve_backup - key files may be encrypted with Ansible Vault.
  - >-
    pbs_datastore - ``overwrite_in_use`` takes over the S3 datastore of a lost server.
security_fixes:
  - >-
    pbs_user - removes the ACL entries of a removed user. A new user of that name inherited them.
bugfixes:
  - >-
    backup_job - manages and gathers the jobs in ``vzdump.cron``, under lasting names. The first change of such a job moves it
    to ``jobs.cfg``.
  - >-
    pbs_datastore - refuses to remove a datastore in use, and to reuse an S3 bucket over local chunks, which the server
    would erase.
  - >-
    The guide to recovering a lost cluster restores the guests before ``site.yml`` creates empty ones.
