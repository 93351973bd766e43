---
- name: Compare the corosync links with the inventory
  baremetal.proxmox.step: {name: cluster.link_survey}
  check_mode: true
  register: __pve_cluster_link_survey

- name: Change the links under the cluster lock
  block:
    - name: Lock the cluster and disarm HA
      baremetal.proxmox.step: {name: cluster.enter}

    - name: Change the corosync links
      baremetal.proxmox.step: {name: cluster.links}
  always:
    - name: Arm HA and unlock the cluster
      baremetal.proxmox.step: {name: cluster.unlock}
