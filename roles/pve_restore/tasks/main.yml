---
- name: Look at the nodes and backup servers
  ansible.builtin.include_tasks: survey.yml
  when: __pve_site is undefined

- name: Restore the guests
  ansible.builtin.include_tasks: guests.yml
  when: lookup('baremetal.proxmox.due', 'restore.possible')
