---
- name: Require a member of the cluster as the first host
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: first_member
  when: lookup('baremetal.proxmox.due', 'members.first_unknown')

- name: Set up storage on the disks of the node
  ansible.builtin.include_tasks: disks.yml
  when: lookup('baremetal.proxmox.due', 'storage.logins', 'storage.survey', 'storage.datasets')

- name: Set up storage on the SAN LUNs
  ansible.builtin.include_tasks: shared.yml
  when: lookup('baremetal.proxmox.due', 'storage.shared')

- name: Configure storages
  baremetal.proxmox.step: {name: resources.cluster, only: [storage]}
  run_once: true

- name: Remove absent datasets and iSCSI logins
  ansible.builtin.include_tasks: removals.yml
  when: lookup('baremetal.proxmox.due', 'storage.absent_datasets', 'storage.absent_logins')
