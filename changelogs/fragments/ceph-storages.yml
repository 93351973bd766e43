---
minor_changes:
  - ceph_pool, ceph_fs - ``remove_storages`` lists additional storage definitions that may be removed with a pool or file
    system.
