---
bugfixes:
  - pve_install - a running machine with another ISO image in its virtual drive is no longer installed over.
  - pve_install - ``pve_install_disks`` given as text, or with ``filter-match`` set to ``all``, no longer selects other disks.
  - pve_install - disks named ``nvme-nvme.*`` and ``nvme-uuid.*`` are found.
  - >-
    pve_install - values that the installer rejects, such as an unknown keyboard layout or RAID level, are refused before a
    machine boots. So are system disks whose names also select a data disk of the inventory.
  - bmc - iDRAC 8, iDRAC 9 before 6.0, and iDRAC 10 boot from the virtual CD drive. The module requires sushy 5.10 or later.
minor_changes:
  - bmc - the result ``already_inserted`` tells whether the drive had the requested image.
