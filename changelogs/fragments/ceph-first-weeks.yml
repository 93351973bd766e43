---
minor_changes:
  - ceph_osd, pve_ceph - ``wipe_fsids`` gives up the disks of an old Ceph cluster, also its DB and WAL devices.
  - ceph_config, pve_ceph - sets Ceph's three full ratios in the OSD map.
  - pve_validate, pve_ceph - warn about a pool whose device class is on too few hosts, and about too many placement groups.
bugfixes:
  - pve_preflight - refuses an OSD disk that ``ceph_osd`` would not wipe despite ``wipe``, before its node joins.
  - pve_preflight - an empty LVM physical volume on a new node no longer counts as the leftover of an interrupted run.
  - ceph_osd - the plan and the run show a new device class once, together with the old one.
