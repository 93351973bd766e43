---
- name: Build the cluster
  ansible.builtin.import_playbook: baremetal.proxmox.site

- name: Apply your own roles
  hosts: pve
  become: true
  gather_facts: false
  roles: [motd]
