---
# If a node only lacks quorum in the end, the next task decides
- name: Reconnect the node
  baremetal.proxmox.step: {name: cluster.reconnect}
  register: __pve_cluster_reconnect
  failed_when: __pve_cluster_reconnect is failed and __pve_cluster_reconnect.missing is undefined

- name: Continue without the nodes that stay cut off
  baremetal.proxmox.step: {name: cluster.postpone}
  register: __pve_postponed
  # Such a node leaves the run as unreachable
  any_errors_fatal: false
