---
- name: Configure aliases, IP sets, security groups and cluster rules
  baremetal.proxmox.step: {name: resources.cluster, only: [firewall]}
  run_once: true

- name: Configure the rules and options of the node
  baremetal.proxmox.step: {name: node_options.node, only: [firewall]}

- name: Remove unlisted items and configure the cluster options
  ansible.builtin.import_tasks: finish.yml
