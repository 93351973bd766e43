---
# Gathered from the hosts by the playbook baremetal.proxmox.gather.

pve_ha_shutdown_policy: migrate

pve_ha_guests:
  - sid: ct:102
  - sid: vm:100
    max_restart: 2
  - sid: vm:101
    state: stopped
    comment: 'yes'
