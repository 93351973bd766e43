---
breaking_changes:
  - ZFS and Ceph - no run succeeds while an existing pool lacks its ``raidlevel`` or ``ashift``, or an OSD its ``encrypted``, DB or WAL
    device. The other changes are still made. Correct the inventory, replace the pool or OSD, or accept ``mismatch`` in
    ``pve_verify_known``. A task can set ``on_mismatch`` to ``warn``.
