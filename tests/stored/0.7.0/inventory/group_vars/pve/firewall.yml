---
# Gathered from the hosts by the playbook baremetal.proxmox.gather.

pve_firewall_aliases:
  - name: monitoring
    cidr: 192.0.2.5
    comment: the prober

pve_firewall_ipsets:
  - name: management
    members:
      - cidr: 198.51.100.0/24
      - cidr: 198.51.100.66
        nomatch: true

pve_firewall_groups:
  - group: web
    rules:
      - type: in
        action: ACCEPT
        macro: Web

pve_firewall_rules:
  - type: in
    action: ACCEPT
    source: +management
    proto: tcp
    dport: 22,8006
  - type: group
    action: web
    enable: false
    comment: later

pve_firewall_options:
  log_ratelimit:
    enable: true
    rate: 2/second
  policy_out: DROP
