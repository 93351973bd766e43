---
- name: Configure fencing
  ansible.builtin.include_tasks: fencing.yml
  when: lookup('baremetal.proxmox.due', 'fencing')

- name: Configure HA resources and their placement
  ansible.builtin.import_tasks: converge.yml
