---
pve_storage_local: []
pve_storage_allow_import: []
pve_storage_force_import: []
pve_storage_allow_extend: []
pve_storage_datasets: []
pve_storage_datasets_remove: []
pve_storage_iscsi_logins: []
pve_storage_shared: []
pve_storage_state: merged
