---
- name: Create OSDs
  baremetal.proxmox.step: {name: ceph.osds}

- name: Drain and remove OSDs
  baremetal.proxmox.step: {name: ceph.osd_removal}
