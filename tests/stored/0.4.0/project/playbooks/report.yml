---
- name: Write the report
  ansible.builtin.import_playbook: baremetal.proxmox.report
