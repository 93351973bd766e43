---
- name: Install bare machines
  ansible.builtin.import_playbook: baremetal.proxmox.install
