---
pve_backup_storages: []
pve_backup_user: "{{ pve_cluster_name | default(inventory_hostname_short) }}@pbs"
pve_backup_files: []
pve_backup_client_url: http://download.proxmox.com/debian/pbs-client
pve_backup_window: {}
pve_backup_jobs_state: merged
