---
pve_network_interfaces: []
pve_network_state: merged
pve_network_confirm_timeout: 60
pve_network_confirm_gateways: true
pve_network_confirm_cluster: true
pve_network_confirm_pings: []
pve_network_wait_for_cluster: true
