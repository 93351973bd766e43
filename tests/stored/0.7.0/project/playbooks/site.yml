---
- name: Build the cluster
  ansible.builtin.import_playbook: baremetal.proxmox.site
