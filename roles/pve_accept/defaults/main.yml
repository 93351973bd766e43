---
pve_accept_with_guests: false
pve_accept_known: {}
pve_accept_limits: {}
pve_accept_seconds: 10
pve_accept_burn_in_minutes: 0
pve_accept_files: [acceptance.html, acceptance.json, acceptance.xml]
pve_accept_install: true
pve_accept_spare_vmid: 9000000
