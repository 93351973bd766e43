---
- name: Find out what has happened
  ansible.builtin.import_tasks: situation.yml

- name: Bring the guests back
  ansible.builtin.include_tasks: guests.yml
  when: lookup('baremetal.proxmox.due', 'recover.acts')

- name: Check that the recovery is complete
  ansible.builtin.import_tasks: verdict.yml
