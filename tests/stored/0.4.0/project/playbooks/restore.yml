---
- name: Restore guests or the whole site
  ansible.builtin.import_playbook: baremetal.proxmox.restore
