---
- name: Gather node information
  ansible.builtin.import_tasks: read.yml

- name: Gather what your own checks need
  ansible.builtin.include_tasks: usage.yml
  when: lookup('baremetal.proxmox.due', 'verify.own_checks')
