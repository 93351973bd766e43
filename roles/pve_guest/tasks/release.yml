---
- name: Check which of the guests still exist
  baremetal.proxmox.step: {name: release.remaining}
  run_once: true
  register: __pve_guest_gathered

- name: Release addresses
  baremetal.proxmox.step: {name: release.addresses}
  run_once: true
