---
- name: Write manual changes as a patch for the inventory
  ansible.builtin.import_playbook: baremetal.proxmox.patch
