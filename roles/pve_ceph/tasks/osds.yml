---
- name: Create OSDs
  baremetal.proxmox.step: {name: ceph.osds}
  register: __pve_ceph_osds

- name: Drain and remove OSDs
  baremetal.proxmox.step: {name: ceph.osd_removal}
  register: __pve_ceph_osds_removed
