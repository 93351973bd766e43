---
- name: Check that the recovery is complete
  baremetal.proxmox.step: {name: recover.verdict}
  run_once: true
