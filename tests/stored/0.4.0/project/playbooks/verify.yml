---
- name: Verify the cluster
  ansible.builtin.import_playbook: baremetal.proxmox.verify
