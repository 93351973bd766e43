---
bugfixes:
  - restore.yml - the restore of a whole site no longer crashes with ``pve_base_proxy`` or ``pve_base_ca_certificates``.
