---
# One rented server with Debian or Proxmox VE. It has no pve_cluster_name, so it stays standalone.
# Copy this directory, and take the addresses and the gateway from your provider.
all:
  children:
    pve:
      hosts:
        pve1.example.org: {ansible_host: 192.0.2.11}
