minor_changes:
  - >-
    In a clone, ``make official`` installs three QEMU machines from Proxmox's ISO image, deploys a cluster with Ceph, a VM and HA
    from the default repositories, and tests it. It has not run with the official ISO yet. See ``docs/official.md``.
bugfixes:
  - >-
    A virtual rack or a rehearsal refuses ``RACK_PROXMOX_REPOSITORY`` if its machines come with the stand-in installed, instead of
    ignoring the official packages. It also refuses the variable for containers with Ceph, in which Proxmox cannot create OSDs.
