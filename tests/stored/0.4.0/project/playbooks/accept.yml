---
- name: Test the rack by using it
  ansible.builtin.import_playbook: baremetal.proxmox.accept
