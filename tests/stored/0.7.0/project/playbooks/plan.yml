---
- name: Show what site.yml would do
  ansible.builtin.import_playbook: baremetal.proxmox.plan
