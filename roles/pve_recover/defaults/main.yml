---
pve_recover_node: []
pve_recover_confirm: []
pve_recover_guests: []
pve_recover_exclude: []
pve_recover_remove: []
pve_recover_host_key: []
pve_recover_ignore_addresses: []
pve_recover_storages: {}
pve_recover_workers: 4
pve_recover_timeout: 600
