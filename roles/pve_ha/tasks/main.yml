---
- name: Require a member of the cluster as the first host
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: first_member
  when: lookup('baremetal.proxmox.due', 'members.first_unknown')

- name: Configure fencing
  ansible.builtin.include_tasks: fencing.yml
  when: lookup('baremetal.proxmox.due', 'fencing')

- name: Configure HA resources and their placement
  ansible.builtin.import_tasks: converge.yml
