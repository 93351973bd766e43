---
- name: Configure hardware mappings
  baremetal.proxmox.step: {name: resources.cluster, only: [mapping]}
  run_once: true
