---
- name: Require a member of the cluster as the first host
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: first_member
  when: lookup('baremetal.proxmox.due', 'members.first_unknown')

- name: Configure aliases, IP sets, security groups and cluster rules
  baremetal.proxmox.step: {name: resources.cluster, only: [firewall]}
  run_once: true

- name: Configure the rules and options of the node
  baremetal.proxmox.step: {name: node_options.node, only: [firewall]}

- name: Remove unlisted items and configure the cluster options
  ansible.builtin.import_tasks: finish.yml
