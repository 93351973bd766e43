---
# playbooks/resources.yml loads this file, too, and without the defaults of the role
__pve_backup_resources:
  backup_job:
    config: >-
      {{ omit if pve_backup_jobs is undefined
         else pve_backup_jobs | baremetal.proxmox.backup_stagger(**pve_backup_window) if pve_backup_window | default({})
         else pve_backup_jobs }}
    state: "{{ pve_backup_jobs_state | default(omit) }}"
__pve_backup_hosts: "{{ pve_backup_storages | map(attribute='host') | unique }}"
__pve_backup_plan: >-
  {{ pve_backup_storages | baremetal.proxmox.backup_plan(host=inventory_hostname, hostvars=hostvars, user=pve_backup_user,
     servers=__pve_backup_servers.results | default([]), known=__pve_backup_known.storages | default(none)) }}
__pve_backup_secret: "{{ __pve_backup_plan.new | length > 0 }}"
