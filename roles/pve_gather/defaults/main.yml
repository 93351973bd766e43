---
pve_gather_directory: "{{ 'rack' if pve_gather_project_from | default(none) is not none else 'gathered' }}"
pve_gather_overwrite: false
pve_gather_project: false
pve_gather_collection_version: HEAD
pve_gather_groups: "{{ {'pve': ansible_play_hosts_all} }}"
pve_gather_keep:
  - pve_networks
  - pve_preflight_requirements
  - pve_preflight_overrides
  - pve_host_keyring_url
  - pve_host_keyring_checksum
  - pve_host_packages
  - pve_host_reboot
  - pve_cluster_join
  - pve_ceph_keyring
  - pve_ceph_health_accept
  - pve_ha_watchdog_check
  - pbs_server_keyring_url
  - pbs_server_keyring_checksum
  - pbs_server_packages
  - pbs_server_disks
  - pbs_server_mounts
