---
- name: Build the twin
  ansible.builtin.import_playbook: stages.yml
  vars:
    stages: [create]
