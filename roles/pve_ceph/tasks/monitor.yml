---
- name: Create the monitor and wait for quorum
  baremetal.proxmox.step: {name: ceph.monitor}
  when: inventory_hostname == __pve_turn
