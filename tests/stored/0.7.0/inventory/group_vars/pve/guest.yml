---
# Gathered from the hosts by the playbook baremetal.proxmox.gather.
# Not included: pve_guest_vms: VM 101 is on the node pve2, which is offline

pve_guest_vms:
  - vmid: '100'
    disks:
      scsi0:
        size: 1G
        storage: tank
