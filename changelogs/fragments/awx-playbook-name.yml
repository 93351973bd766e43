---
bugfixes:
  - awx.yml - It can be run as ``baremetal.proxmox.awx``. A directory of the same name was in the way.
    If you load its generated surveys by path, use ``playbooks/vars/awx_surveys.yml`` instead of ``playbooks/awx/surveys.yml``.
