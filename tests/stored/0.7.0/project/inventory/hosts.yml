# yaml-language-server: $schema=../collections/ansible_collections/baremetal/proxmox/schemas/inventory.json
---
# Written by the playbook baremetal.proxmox.new. To use one of the blocks below, uncomment it.
all:
  # Also for backup servers and guests
  vars:
    ansible_ssh_common_args: -o ProxyJump=admin@gate.example.org
  children:
    # The first host creates the cluster, the others join it
    pve:
      hosts:
        pve1.example.org:
          ansible_host: 10.99.0.11
          management_nic: eno1
          # Dell Inc. R650 (S1); 64 GiB (ECC); Debian 13.1, Proxmox VE 9.2.1
          # NIC eno1: i40e, 3c:ec:ef:00:01:01, 10000 Mbit/s, link up, MTU 9000
          # NIC eno2: i40e, 3c:ec:ef:00:02:01, 10000 Mbit/s, link up, MTU 9000
          # Disk /dev/disk/by-id/ata-SDA: 480 GB, sata, SSD, M, 3% worn, boot disk, contains: p
          # Disk /dev/disk/by-id/ata-SDB: 480 GB, sata, SSD, M, 3% worn, empty
          # Empty disks for a ZFS pool of this node:
          # pve_storage_local:
          #   - name: tank
          #     type: zfs
          #     raidlevel: single
          #     devices:
          #       - /dev/disk/by-id/ata-SDB
