---
- name: Use the disks of the node
  ansible.builtin.include_tasks: disks.yml
  when: lookup('baremetal.proxmox.due', 'storage.survey')

- name: Configure storages
  baremetal.proxmox.step: {name: resources.cluster, only: [storage]}
  run_once: true
