---
- name: Show who has changed what
  ansible.builtin.import_playbook: baremetal.proxmox.history
