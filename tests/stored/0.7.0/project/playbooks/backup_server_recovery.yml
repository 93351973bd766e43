---
- name: Recover a backup server
  ansible.builtin.import_playbook: baremetal.proxmox.backup_server_recovery
