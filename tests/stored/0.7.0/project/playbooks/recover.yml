---
- name: Recover from the loss of a node
  ansible.builtin.import_playbook: baremetal.proxmox.recover
