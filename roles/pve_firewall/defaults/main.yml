---
pve_firewall_state: merged
pve_firewall_local_network_suffices: false
pve_firewall_allow_lockout: false
pve_firewall_allow_disconnect: false
pve_firewall_feature_rules: true
