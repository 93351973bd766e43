---
bugfixes:
  - ceph_osd - refuse to wipe a disk with an open logical volume before anything changes, also in check mode. The check never
    saw one, so the run only failed when LVM refused to deactivate the volume group.
