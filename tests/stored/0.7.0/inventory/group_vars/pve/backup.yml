---
# Gathered from the hosts by the playbook baremetal.proxmox.gather.

pve_backup_jobs:
  - id: nightly
    schedule: 01:00
    all: true
    storage: local
    prune_backups:
      keep_daily: 7
    notes_template: !unsafe "{{guestname}} on {{node}}"
  - id: weekly
    schedule: sun 03:00
    vmid:
      - 100
    storage: local
