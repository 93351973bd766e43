---
- name: Reserve addresses in NetBox
  ansible.builtin.import_tasks: reserve.yml

- name: Configure guests
  baremetal.proxmox.step: {name: resources.cluster, only: [guest]}
  run_once: true
  register: __pve_guest_result

- name: Release the addresses of removed guests
  ansible.builtin.include_tasks: release.yml
  when: lookup('baremetal.proxmox.due', 'release.remaining')
