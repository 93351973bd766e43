---
- name: Start the monitor, or create it anew
  baremetal.proxmox.step: {name: recover.ceph_monitor}
  throttle: 1
