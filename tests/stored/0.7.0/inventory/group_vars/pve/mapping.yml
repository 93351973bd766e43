---
# Gathered from the hosts by the playbook baremetal.proxmox.gather.

pve_mapping_resources:
  - id: licence
    type: usb
    map:
      - id: 0529:0001
        node: pve1
