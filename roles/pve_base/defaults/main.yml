---
pve_base_proxy_exceptions: []
