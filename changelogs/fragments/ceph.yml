---
minor_changes:
  - >-
    Ceph - Warnings that do not affect redundancy, such as ``BLUESTORE_SLOW_OP_ALERT``, ``RECENT_CRASH`` and overdue scrubs, no
    longer block maintenance or fail ``verify.yml``. They are reported as warnings.
  - >-
    pve_ceph - A run stops before it creates a cluster with Ceph 19.2.6, 20.2.4 or later on a kernel older than 7.0, which
    cannot use the new keys for CephFS or containers. Validation warns if ``pve_host_kernel`` pins such a kernel.
bugfixes:
  - ceph_upgrade - An accepted or muted MDS warning no longer stops the upgrade when it changes ``max_mds``.
  - ceph_fs - A file system can be removed while a metadata server reports ``MDS_TRIM`` or ``MDS_CACHE_OVERSIZED``.
  - >-
    ceph_osd - For an OSD without LVM, ``cleanup`` also removes the copies of its label, and no longer warns about a DB device
    that the OSD does not have.
