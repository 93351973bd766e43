---
pve_power_force: []
pve_power_skip: []
pve_power_others: []
pve_power_offline: []
pve_power_ceph_accept: "{{ pve_ceph_health_accept | default([]) }}"
pve_power_timeout: 900
