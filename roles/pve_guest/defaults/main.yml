---
pve_guest_vmid: given
pve_guest_defaults: {}
pve_guest_storages: {}
pve_guest_pairs: []
pve_guest_firewall_state: merged
pve_guest_state: merged
pve_guest_remove: []
pve_guest_rebuild: []
pve_guest_ignore_volumes: []
pve_guest_exclude_tags: []
pve_guest_exclude_pools: []
pve_guest_protect_backups: true
