---
- name: Require a member of the cluster as the first host
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: first_member
  when: lookup('baremetal.proxmox.due', 'members.first_unknown')

- name: Reserve addresses in NetBox
  ansible.builtin.import_tasks: reserve.yml

- name: Grant the ID ranges that containers map
  baremetal.proxmox.step: {name: id_ranges.grant}

- name: Configure guests
  baremetal.proxmox.step: {name: resources.cluster, only: [guest]}
  run_once: true
  register: __pve_guest_result

- name: Release the addresses of removed guests
  ansible.builtin.include_tasks: release.yml
  when: lookup('baremetal.proxmox.due', 'release.remaining')
