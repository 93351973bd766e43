---
pve_upgrade_accept: []
pve_upgrade_unlisted: keep
pve_upgrade_remove_kernels: false
pve_upgrade_guests: {}
pve_upgrade_quorum: true
pve_upgrade_reboot: auto
pve_upgrade_reboot_timeout: 900
pve_upgrade_ceph_accept: "{{ pve_ceph_health_accept | default([]) }}"
pve_upgrade_patience: 600
