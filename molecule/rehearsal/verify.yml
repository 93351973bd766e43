---
- name: Verify the twin
  ansible.builtin.import_playbook: stages.yml
  vars:
    stages: [verify, tests, report]
