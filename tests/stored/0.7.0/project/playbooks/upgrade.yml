---
- name: Install updates
  ansible.builtin.import_playbook: baremetal.proxmox.upgrade
