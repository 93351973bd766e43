---
- name: Require a member of the cluster as the first host
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: first_member
  when: lookup('baremetal.proxmox.due', 'members.first_unknown')

- name: Look at the nodes and backup servers
  ansible.builtin.include_tasks: survey.yml
  when: __pve_site is undefined

- name: Restore the guests
  ansible.builtin.include_tasks: guests.yml
  when: lookup('baremetal.proxmox.due', 'restore.possible')
