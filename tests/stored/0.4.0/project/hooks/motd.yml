---
# An example, which only runs if pve_task_hooks lists it
- name: Greet administrators
  ansible.builtin.include_role:
    name: motd
