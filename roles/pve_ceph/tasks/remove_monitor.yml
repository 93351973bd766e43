---
- name: Remove the monitor
  baremetal.proxmox.step: {name: ceph_end.monitor_removal}
  when: inventory_hostname == __pve_turn
