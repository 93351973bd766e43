---
bugfixes:
  - awx.yml - It can be run as ``baremetal.proxmox.awx``. A directory of the same name was in the way.
