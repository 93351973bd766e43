---
breaking_changes:
  - Disks - no run succeeds while a local storage lacks its ``type``, ``raidlevel`` or ``ashift``, or an OSD its ``encrypted``, DB
    or WAL device. The other changes are still made. Correct the inventory, replace the disks, or accept ``mismatch`` in
    ``pve_verify_known``. A task can set ``on_mismatch`` to ``warn``.
