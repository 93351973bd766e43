---
- name: Configure software-defined networks
  baremetal.proxmox.step: {name: resources.cluster, only: [sdn]}
  run_once: true
