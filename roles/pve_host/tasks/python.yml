---
# For all roles that may run first on a bare host. The output may also contain a login banner or a sudo prompt.
- name: Ensure Python is installed
  ansible.builtin.raw: >-
    command -v python3 >/dev/null || { {{ __pve_python.refuse if ansible_check_mode else __pve_python.install }}; }
  vars:
    __pve_python:
      refuse: echo python3 is missing. A run without --check installs it; false
      install: >-
        {{ lookup('baremetal.proxmox.decided', 'base.bootstrap') }}export DEBIAN_FRONTEND=noninteractive;
        dpkg --force-confdef --force-confold --configure -a;
        apt-get update -q && apt-get install -yq --fix-broken --no-remove && apt-get install -yq python3
        && echo baremetal.proxmox installed python3
  register: __pve_python_found
  # Otherwise, a hanging SSH login blocks the run
  timeout: 600
  check_mode: false
  changed_when: "'baremetal.proxmox installed python3' in __pve_python_found.stdout"
