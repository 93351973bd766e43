---
pve_base_proxy_exceptions: []
pve_base_guests: true
