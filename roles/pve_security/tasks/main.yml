---
- name: Set the SSH keys and the hardening profile, and log in again
  baremetal.proxmox.step: {name: security.machine}
