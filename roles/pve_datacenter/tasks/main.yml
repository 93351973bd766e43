---
- name: Configure datacenter options, metrics, notifications and replication
  baremetal.proxmox.step: {name: resources.cluster, only: [datacenter]}
  run_once: true

- name: Configure node options
  baremetal.proxmox.step: {name: node_options.node, only: [datacenter]}
