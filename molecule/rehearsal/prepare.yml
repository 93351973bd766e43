---
- name: Build the older inventory, if there is one
  ansible.builtin.import_playbook: stages.yml
  vars:
    stages: [older]
