---
minor_changes:
  - >-
    Ceph - Warnings that say nothing about redundancy, such as ``BLUESTORE_SLOW_OP_ALERT``, ``RECENT_CRASH`` and overdue scrubs,
    no longer block maintenance or fail ``verify.yml``. They are reported as warnings.
  - >-
    pve_ceph - A run stops before it creates a cluster with Ceph 19.2.6, 20.2.4 or later on a kernel before 7.0, which cannot use
    its keys for CephFS or containers. The validation warns of such a ``pve_host_kernel``.
bugfixes:
  - ceph_upgrade - An accepted or muted warning of a metadata server no longer stops the upgrade at ``max_mds``.
  - ceph_fs - A file system can be removed while a metadata server reports ``MDS_TRIM`` or ``MDS_CACHE_OVERSIZED``.
  - >-
    ceph_osd - For an OSD without LVM, ``cleanup`` also removes the copies of its label, and no longer warns of a DB that it does
    not have.
