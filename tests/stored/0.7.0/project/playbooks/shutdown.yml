---
- name: Shut the cluster down
  ansible.builtin.import_playbook: baremetal.proxmox.shutdown
