---
bugfixes:
  - Disks - a SATA disk behind a SAS controller loses its ``ata-`` name with Proxmox VE 9.3. OSDs, storages and the preflight find
    it by model and serial number, ``new.yml`` and ``gather.yml`` choose its ``wwn-`` name, and the preflight and ``upgrade.yml``
    name the entries to change.
