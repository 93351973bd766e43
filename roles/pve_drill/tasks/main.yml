---
- name: Test the backups
  ansible.builtin.import_tasks: drills.yml

- name: Evaluate the drills
  ansible.builtin.import_tasks: verdict.yml
