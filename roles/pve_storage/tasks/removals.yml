---
- name: Destroy absent ZFS datasets
  baremetal.proxmox.step: {name: storage.absent_datasets}

- name: Log out of absent iSCSI targets
  baremetal.proxmox.step: {name: storage.absent_logins}
