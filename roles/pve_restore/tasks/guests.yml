---
- name: Read the names of the nodes
  baremetal.proxmox.step: {name: restore.names}
  register: __pve_read

- name: Clean up after interrupted runs
  baremetal.proxmox.step: {name: restore.leftovers}
  run_once: true

- name: Check backups, keys, VMIDs and storages
  baremetal.proxmox.step: {name: restore.plan}
  check_mode: true
  diff: false
  run_once: true
  register: __pve_restore_plan

- name: Show the backups
  baremetal.proxmox.step: {name: restore.page}
  run_once: true

- name: Restore the guests of each node
  baremetal.proxmox.step: {name: restore.guests, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'restore.guests') }}"
  throttle: "{{ lookup('baremetal.proxmox.decided', 'restore.parallel') }}"

- name: Start the guests in their order
  baremetal.proxmox.step: {name: restore.start}
  run_once: true
