---
pve_drill_count: 3
pve_drill_checks: {}
pve_drill_timeout: 600
pve_drill_storages: {}
pve_drill_check_space: true
pve_drill_spare_vmid: 9000000
pve_drill_parallel: 1
