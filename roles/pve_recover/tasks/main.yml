---
- name: Find out what has happened
  ansible.builtin.import_tasks: situation.yml

- name: Bring the guests back
  ansible.builtin.include_tasks: guests.yml
  when: lookup('baremetal.proxmox.due', 'recover.acts')

- name: Name the guests that stay down
  ansible.builtin.import_tasks: verdict.yml
