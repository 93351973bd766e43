---
- name: Create a damaged monitor anew
  ansible.builtin.import_tasks: ceph_monitor.yml

# The steps failure and verdict report an error, after the line of each guest
- name: Bring the guests back
  baremetal.proxmox.step: {name: recover.guests}
  register: __pve_recover_guests
  failed_when: false

- name: Show the result
  baremetal.proxmox.step: {name: recover.outcome}
  run_once: true

- name: Stop if the recovery has failed
  baremetal.proxmox.step: {name: recover.failure}
  run_once: true

- name: Unlock the cluster
  baremetal.proxmox.step: {name: recover.unlock}
