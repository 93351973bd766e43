---
- name: Run the playbook on the twin, or show its plan in check mode
  ansible.builtin.import_playbook: stages.yml
  vars:
    stages: ["{{ 'plan' if ansible_check_mode else 'site' }}"]
