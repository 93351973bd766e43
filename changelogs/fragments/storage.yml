---
major_changes:
  - >-
    ``pve_storage_local`` creates ZFS, LVM and file systems on empty disks, and replaces failed ZFS disks. ``pve_host``
    configures iSCSI and multipath.
  - >-
    ZFS pools are imported with ``pve_storage_allow_import`` and extended with ``pve_storage_allow_extend``.
    ``pve_storage_shared`` creates shared LVM on a SAN. ``gather.yml`` reads both kinds of storage.
  - >-
    ``pve_ceph_rgw`` provides S3 storage, and ``ceph_upgrade.yml`` upgrades Ceph to another release.
breaking_changes:
  - >-
    ``pve_ceph_release`` defaults to the installed release, and to Tentacle for a new cluster on Proxmox VE 9.2. Set it if
    you want Squid there, or if your own variables refer to it.
  - >-
    New Ceph pools get 32 placement groups and the autoscaler, which is off if you only set ``pg_num``. To enforce the mode
    ``warn``, set ``pg_autoscale_mode``.
  - >-
    Run ``upgrade.yml`` before you add Ceph to an outdated node that is in service. Its packages reject the keys of current
    Ceph.
bugfixes:
  - >-
    A LUN that two hosts claim for local storage, OSDs or datastores is refused.
  - >-
    ``overridden`` keeps storages, mappings, SDN and firewall objects that a guest uses.
