# yaml-language-server: $schema=../../collections/ansible_collections/baremetal/proxmox/schemas/variables.json
---
# The settings that all nodes share. inventories/ in the collection has examples of everything else.

# Networks of the nodes
pve_networks:
  management: {cidr: 10.99.0.0/24, gateway: 10.99.0.1, purposes: [management, cluster]}

# Name of the cluster, at most 15 letters, digits and hyphens. It cannot be changed later.
pve_cluster_name: cluster

# Guests need a bridge. This one takes over the address of each node. Without these lines, the network stays as it is.
# pve_network_interfaces:
#   - {name: "{{ management_nic }}", type: eth, autostart: false, mtu: 9000}
#   - name: vmbr0
#     type: bridge
#     bridge_ports: ["{{ management_nic }}"]
#     bridge_vlan_aware: true
#     mtu: 9000
#     addresses: ["{{ ansible_host }}/24"]
#     gateway: 10.99.0.1
