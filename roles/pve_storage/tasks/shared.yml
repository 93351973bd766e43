---
- name: Connect to the iSCSI targets
  baremetal.proxmox.step: {name: storage.targets}
  run_once: true

- name: Create shared storage on the LUNs
  baremetal.proxmox.step: {name: storage.shared}
  run_once: true
