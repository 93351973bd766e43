---
- name: Read the names of the new installation on a SAN
  baremetal.proxmox.step: {name: recover.initiators}
  register: __pve_recover_initiators

- name: Show them
  baremetal.proxmox.step: {name: recover.new_names}
  run_once: true
