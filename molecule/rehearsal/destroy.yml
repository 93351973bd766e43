---
- name: Remove the twin
  ansible.builtin.import_playbook: stages.yml
  vars:
    stages: [destroy]
