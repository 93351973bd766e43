---
bugfixes:
  - packages - no longer fails with "No such file or directory" when the module of a killed run finishes the installation first.
  - ceph_rgw_bucket - fails if the bucket is still there after its removal, for example because a client has just written to it.
    It reported the bucket as removed.
