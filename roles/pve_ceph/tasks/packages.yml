---
- name: Configure the Ceph repository
  baremetal.proxmox.step: {name: ceph.repository}
  register: __pve_ceph_repository

- name: Install Ceph
  baremetal.proxmox.step: {name: ceph.install}
