---
# For the playbook of a single phase
- name: Validate the inventory
  ansible.builtin.import_tasks: main.yml
