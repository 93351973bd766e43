---
- name: Test the backups
  ansible.builtin.import_playbook: baremetal.proxmox.drill
