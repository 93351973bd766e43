---
- name: Install the Python libraries that setting the subscription key requires
  baremetal.proxmox.step: {name: backup_server.libraries}

- name: Set the proxy that the subscription key is validated through
  baremetal.proxmox.step: {name: backup_server.early_proxy}

- name: Set the subscription key
  baremetal.proxmox.step: {name: backup_server.early_subscription}
  no_log: true
