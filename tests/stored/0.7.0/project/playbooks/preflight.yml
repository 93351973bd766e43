---
- name: Check the machines
  ansible.builtin.import_playbook: baremetal.proxmox.preflight
