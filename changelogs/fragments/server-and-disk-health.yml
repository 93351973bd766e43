---
bugfixes:
  - >-
    Health checks - The ZFS pools of a backup server are checked for faulty disks and data errors. A degraded pool is now
    reported under the ID of its faulty disk. If ``pve_verify_known`` has ``zfs/SERVER/POOL/state``, add the ID of that disk.
  - Health checks - A failed hot spare of a ZFS pool is a warning.
  - Health checks - An unmounted removable datastore, and a maintenance mode that is not in the inventory, no longer count as
    problems.
  - Health checks - The first backups to a datastore no longer cause a warning that it will soon be full.
  - Health checks - ``verify.yml`` reports a failed garbage collection even if none has ever succeeded.
  - >-
    Health checks - A new SSD whose firmware counts ``SSD_Life_Left`` up, such as Kingston's A400, is no longer reported as worn
    out.
  - >-
    pve_alerts - On Proxmox VE 9.3, the health monitor retries a message that ``pve-notify-worker`` cannot deliver, and stops
    the heartbeat. The monitor and ``verify.yml`` check that this service is running.
