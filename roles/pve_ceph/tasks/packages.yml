---
- name: Configure the Ceph repository
  baremetal.proxmox.step: {name: ceph.repository}
  register: __pve_result

- name: Install Ceph
  baremetal.proxmox.step: {name: ceph.install}
