---
- name: Configure the watchdog
  baremetal.proxmox.step: {name: fencing.watchdog}

- name: Gather watchdog information
  baremetal.proxmox.step: {name: fencing.read}
  register: __pve_read

- name: Require a watchdog on every HA node
  baremetal.proxmox.step: {name: fencing.check}
  # If a single node cannot be fenced, its guests could run twice
  any_errors_fatal: true
