---
- name: Look for updates
  baremetal.proxmox.step: {name: upgrade.look}
  check_mode: true
  register: __pve_upgrade_found
