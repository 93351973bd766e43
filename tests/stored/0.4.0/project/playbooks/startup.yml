---
- name: Start the cluster
  ansible.builtin.import_playbook: baremetal.proxmox.startup
