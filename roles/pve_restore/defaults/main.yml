---
pve_restore_exclude: []
pve_restore_replace: []
pve_restore_storages: {}
pve_restore_check_space: true
pve_restore_spare_vmid: 9000000
pve_restore_parallel: 4
