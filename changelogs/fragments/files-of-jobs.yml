minor_changes:
  - Jobs of AWX return the artifacts ``proxmox_report`` and ``proxmox_drills``. With ``pve_report_archive``, a host of the
    inventory keeps a copy of each report and acceptance result.
  - A job warns of what is lost when it ends. That is pages, the files of the plan and of preflight, generated passwords, the
    host keys of new machines, and the secrets of tokens without ``secret_file``.
  - The validation warns before a backup key is saved in a temporary directory, such as the home directory of Semaphore.
