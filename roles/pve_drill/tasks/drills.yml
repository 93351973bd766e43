---
- name: Read the names of the nodes
  baremetal.proxmox.step: {name: drill.read}
  register: __pve_read

- name: Clean up after interrupted runs
  baremetal.proxmox.step: {name: drill.leftovers}
  run_once: true

- name: Read guests, backups and earlier drills
  baremetal.proxmox.step: {name: drill.usage}
  run_once: true
  register: __pve_drill_usage

- name: Choose the guests
  baremetal.proxmox.step: {name: drill.choice}
  run_once: true

- name: Restore, boot and remove the copies
  baremetal.proxmox.step: {name: drill.guests, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'drill.guests') }}"
  throttle: "{{ lookup('baremetal.proxmox.decided', 'drill.parallel') }}"
  register: __pve_drill_done

- name: Show the results
  baremetal.proxmox.step: {name: drill.page}
  run_once: true

# An artifact in AWX
- name: Return the results
  ansible.builtin.set_stats:
    data:
      proxmox_drills: "{{ query('baremetal.proxmox.decided', 'drill.artifact') }}"
  run_once: true
