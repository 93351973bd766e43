---
- name: Finish interrupted package installations
  baremetal.proxmox.packages:
    name: []
