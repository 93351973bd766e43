---
- name: Check that all drills have passed
  baremetal.proxmox.step: {name: drill.verdict}
  run_once: true
