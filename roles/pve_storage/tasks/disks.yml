---
- name: Log in to the iSCSI targets
  baremetal.proxmox.step: {name: storage.logins}

- name: Check the disks of the node
  baremetal.proxmox.step: {name: storage.survey}
  check_mode: true
  register: __pve_storage_disks

- name: Refuse a LUN that several hosts claim
  baremetal.proxmox.step: {name: storage.luns}

- name: Create storage on the disks of the node
  baremetal.proxmox.step: {name: storage.disks}
  # They may add themselves to the same storage
  throttle: 1

- name: Configure ZFS datasets
  baremetal.proxmox.step: {name: storage.datasets}
