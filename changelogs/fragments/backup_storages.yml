---
breaking_changes:
  - No encryption key is generated where it would be lost or useless, which is in a temporary directory, or for a namespace that
    has encrypted backups. Choose a lasting path, or provide the key.
  - Backups survive the renewal of a backup server's ACME certificate, because the cluster connects to its domain without a pin.
    Make sure that the nodes resolve the domain and trust the CA, or set ``pin`` to true.
  - The cluster loses ``DatastorePowerUser`` once Proxmox VE does not prune its backups, so it cannot delete them. For a job
    outside the inventory that prunes, list the role in ``pbs_server_acls``.
  - File backups include the local file systems below their paths, and fail for other mounts, or if a path has lost its content.
    List what should stay out in ``exclude_mounts``.
  - A restored container has the data of its mount points, because the listed ones, and all of a new clone, are backed up. To
    leave one out, set its ``backup`` to false.
  - A ``master_pubkey_file`` that does not exist is refused for a storage without a master key, instead of being ignored. Provide
    the file.
  - A new S3 datastore that would not read its bucket cannot lose the backups there. Set ``reuse_datastore`` to true or false.
  - A guest's replication is not broken by ``move_volumes``. Choose a ZFS storage that the target has, or set ``replicate`` to
    false.
security_fixes:
  - A guest's token loses its permissions on the backup server with the guest's last file backup job.
minor_changes:
  - A run that saves an encryption key ends with its path, and with the commands that encrypt and commit it.
