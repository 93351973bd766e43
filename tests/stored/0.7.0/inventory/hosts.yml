---
# Gathered from the hosts by the playbook baremetal.proxmox.gather.
all:
  children:
    pve:
      hosts:
        pve1:
          ansible_host: 192.0.2.11
