minor_changes:
  - pbs_server - A backup server gets installation, preflight, network, host settings, certificates, realms, notifications, metric servers,
    options and encryption keys. ``gather.yml`` includes these, and its disks and mounts.
  - One ``site.yml`` builds a backup server in a guest of the cluster.
  - verify.yml - Also fails for a degraded bond, and for a backup server that cannot be read, or has a failed job, a damaged backup or a
    full datastore. The report shows jobs and datastores.
bugfixes:
  - pve_backup_storages - ``pin=false`` removes the fingerprint that the storage had before.
  - pbs_server_mounts - A mount that is in place is no longer a line of each plan.
