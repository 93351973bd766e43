---
- name: Reserve addresses in NetBox
  baremetal.proxmox.step: {name: reservation.reserve}
  run_once: true
  register: __pve_guest_reserved
