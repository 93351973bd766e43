---
- name: Read the history
  baremetal.proxmox.step: {name: history.read}
  register: __pve_history_read
  ignore_unreachable: true

- name: Show the history
  baremetal.proxmox.step: {name: history.page}
  run_once: true
