---
- name: Require a member of the cluster as the first host
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: first_member
  when: lookup('baremetal.proxmox.due', 'members.first_unknown')

- name: Configure hardware mappings
  baremetal.proxmox.step: {name: resources.cluster, only: [mapping]}
  run_once: true
