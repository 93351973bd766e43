---
- name: Wait until the cluster can spare the node, and disarm HA
  baremetal.proxmox.step: {name: network.enter}

- name: Change the network
  ansible.builtin.import_tasks: change.yml

- name: Wait for quorum, the corosync links and Ceph
  baremetal.proxmox.step: {name: network.leave}
