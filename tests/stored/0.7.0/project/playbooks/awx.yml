---
- name: Set up this project in AWX
  ansible.builtin.import_playbook: baremetal.proxmox.awx
