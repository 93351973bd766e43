---
- name: Require a member of the cluster as the first host
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: first_member
  when: lookup('baremetal.proxmox.due', 'members.first_unknown')

- name: Configure datacenter options, metrics, notifications and replication
  baremetal.proxmox.step: {name: resources.cluster, only: [datacenter]}
  run_once: true
  register: __pve_resources_cluster

- name: Test new and changed notification targets
  baremetal.proxmox.step: {name: target_tests.cluster}
  run_once: true

- name: Configure node options
  baremetal.proxmox.step: {name: node_options.node, only: [datacenter]}
