---
# Gathered from the hosts by the playbook baremetal.proxmox.gather.

pve_firewall_node_rules:
  - type: in
    action: ACCEPT
    proto: icmp

pve_firewall_node_options:
  log_level_in: info

pve_datacenter_node_options:
  description: Unit 12
  startall_onboot_delay: 30
