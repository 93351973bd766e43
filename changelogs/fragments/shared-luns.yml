bugfixes:
  - Namespaces of NVMe over Fabrics with native multipath counted as local disks. ``accept.yml`` wrote to those that looked empty, and
    the checks against two hosts on one LUN missed them. A backup server no longer takes over such a disk.
  - accept.yml - While a node is absent, disks that it might share are left out. No disk is written that a guest of any node names.
