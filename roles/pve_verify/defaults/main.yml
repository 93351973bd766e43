---
pve_verify_cluster_name: "{{ pve_cluster_name | default('') }}"
pve_verify_members: "{{ ansible_play_hosts_all }}"
pve_verify_services:
  - pve-cluster
  - pvedaemon
  - pveproxy
  - pvestatd
  - pvescheduler
  - pve-firewall
  - pve-ha-crm
  - pve-ha-lrm
pve_verify_ceph_mons: "{{ pve_ceph_mons | default([]) }}"
pve_verify_ha_guests: >-
  {{ pve_ha_guests | default([]) | selectattr('sid', 'defined') | map(attribute='sid') | list
     + pve_ha_guests | default([]) | rejectattr('sid', 'defined') | selectattr('name', 'defined')
     | map(attribute='name') | list }}
pve_verify_known: {}
pve_verify_checks: []
pve_verify_notifications: false
