---
- name: Create a damaged monitor anew
  ansible.builtin.import_tasks: ceph_monitor.yml

- name: Bring the guests back
  baremetal.proxmox.step: {name: recover.guests}
  register: __pve_recover_guests

- name: Unlock the cluster
  baremetal.proxmox.step: {name: recover.unlock}

- name: Show the result
  baremetal.proxmox.step: {name: recover.outcome}
  run_once: true
