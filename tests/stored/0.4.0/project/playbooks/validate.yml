---
- name: Validate the inventory
  ansible.builtin.import_playbook: baremetal.proxmox.validate
