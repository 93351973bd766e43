---
- name: Configure fencing
  ansible.builtin.include_tasks: fencing.yml
  when: lookup('baremetal.proxmox.due', 'fencing')

- name: Configure the shutdown policy, HA resources and their placement
  baremetal.proxmox.step: {name: ha.resources}
  run_once: true
