---
minor_changes:
  - pbs_datastore - ``overwrite_in_use`` takes over the S3 datastore of a lost server.
  - >-
    Validation warns of a datastore without ``gc_schedule``, which never frees space, and of a pull job whose ``remove_vanished``
    can remove the namespaces of others.
bugfixes:
  - pbs_user - remove the ACL entries of a removed user. A new user of that name inherited them.
  - pbs_user - ``update_password`` now changes the password. The server ignored it, so run earlier password changes again.
  - pbs_user - never remove or disable the user of the connection.
  - pbs_token - a token keeps its permissions when it is regenerated on Proxmox Backup Server 3.4.
  - pbs_acl - refuse ``NoAccess`` beside another role, which switched between them in every run.
  - >-
    pbs_datastore - refuse to remove a datastore that is in use, and to reuse an S3 bucket over local chunks, which the server
    erases. ``replaced`` keeps the notification mode, and a maintenance mode that the server has set.
  - pbs_s3_endpoint - changing ``put_rate_limit`` requires ``recreate``, because the server ignores an update.
  - pbs_sync_job - a push job accepts ``resync_corrupt=false``.
  - pbs_sync_job, pbs_verify_job - updating a job no longer skips an overdue run.
  - pbs_traffic_control - refuse API tokens in ``users``, as the server does.
  - Options that came after Proxmox Backup Server 4.0 name the version that they require.
