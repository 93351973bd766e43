---
- name: Remove the lost monitors from the maps of the others
  baremetal.proxmox.step: {name: recover.ceph_quorum}
