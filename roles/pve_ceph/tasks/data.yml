---
# One at a time: Proxmox VE updates ceph.conf without a lock, so a second writer would lose a section
- name: Create metadata servers
  baremetal.proxmox.step: {name: ceph.metadata_server}
  throttle: 1

- name: Configure CRUSH rules, pools, file systems and OSD flags
  baremetal.proxmox.step: {name: ceph.data}
  delegate_to: "{{ lookup('baremetal.proxmox.decided', 'ceph.first') }}"
  run_once: true
  register: __pve_ceph_data

- name: Remove pools and file systems with their data
  baremetal.proxmox.step: {name: ceph.data_removal}
  delegate_to: "{{ lookup('baremetal.proxmox.decided', 'ceph.first') }}"
  run_once: true
