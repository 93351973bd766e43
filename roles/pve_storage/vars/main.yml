---
# playbooks/resources.yml loads this file, too, and without the defaults of the role
__pve_storage_resources:
  storage:
    config: "{{ pve_storage_definitions | default(pve_storage_config | default([])) }}"
    state: "{{ pve_storage_state | default(omit) }}"
    keep: "{{ __pve_storage_elsewhere }}"
# Storages that other variables define or use. The state overridden keeps them.
__pve_storage_elsewhere: >-
  {{ (pve_ceph_pools | default([], true) + pve_ceph_filesystems | default([], true)
      + query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) | map('extract', hostvars)
        | map(attribute='pve_storage_local', default=[]) | flatten(levels=1)) | map(attribute='name') | list
     + (pve_ceph_external | default([], true) + pve_backup_storages | default([], true) + pve_backup_jobs | default([], true))
       | selectattr('storage', 'defined') | map(attribute='storage') | list }}
