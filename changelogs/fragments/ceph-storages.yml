---
minor_changes:
  - ceph_pool, ceph_fs - ``remove_storages`` names further storage definitions that may be removed with a pool or file system.
