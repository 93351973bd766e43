---
- name: Upgrade Ceph
  ansible.builtin.import_playbook: baremetal.proxmox.ceph_upgrade
