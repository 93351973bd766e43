---
major_changes:
  - >-
    ZFS pools are imported with ``pve_storage_allow_import`` and extended with ``pve_storage_allow_extend``.
    ``pve_storage_shared`` creates shared LVM on a SAN. ``gather.yml`` reads both kinds of storage.
  - >-
    ``ceph_upgrade.yml`` upgrades Ceph to another release.
minor_changes:
  - >-
    node_storage - warns when it adds a ``special`` vdev to an existing pool, which cannot be undone.
breaking_changes:
  - >-
    ``pve_ceph_release`` no longer defaults to ``squid``, but to the installed release, and to ``tentacle`` for a new cluster on
    Proxmox VE 9.2. Set it if you want Squid there, or if your own variables refer to it. A release other than the installed one
    stops ``site.yml``.
  - >-
    New Ceph pools get 32 placement groups instead of 128, the autoscaler, and the sizes in ``pve_ceph_size`` and
    ``pve_ceph_min_size`` or ``ceph.conf``. With only ``pg_num``, the autoscaler is off. For the former mode, set
    ``pg_autoscale_mode: warn``.
  - >-
    Run ``upgrade.yml`` before you add Ceph to an outdated node that is in service. Its packages reject the keys of current
    Ceph.
bugfixes:
  - >-
    A LUN that two hosts claim for local storage, OSDs or datastores is refused.
  - >-
    ``overridden`` keeps storages, mappings, SDN and firewall objects that a guest uses.
