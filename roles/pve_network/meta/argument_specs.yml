---
argument_specs:
  main:
    short_description: Configure node networking with automatic rollback
    description:
      - Manages C(/etc/network/interfaces) in the format that Proxmox VE writes.
      - If a change cuts a node off, the node restores its previous configuration by itself.
    options:
      pve_network_interfaces:
        type: list
        elements: dict
        default: []
        description: >-
          Network interfaces. An empty list leaves the network alone. See the M(baremetal.proxmox.node_network) module.
      pve_network_state:
        type: str
        choices: [merged, overridden]
        default: merged
        description: V(merged) keeps interfaces that are not listed, and V(overridden) removes them.
      pve_network_confirm_timeout:  # generated
        type: int
        default: 60
        description: Time limit for the confirmation in seconds. After that, the change is rolled back.
      pve_network_confirm_gateways:
        type: bool
        default: true
        description: Require the gateways to answer a ping. Disable it if your routers drop ICMP.
      pve_network_confirm_cluster:
        type: bool
        default: true
        description: >-
          Roll back a change that cuts a working corosync link or the connection to Ceph. Disable it only for a change that
          disconnects the nodes from each other until it is applied to all of them.
      pve_network_confirm_pings:
        type: list
        elements: dict
        default: []
        description: Additional addresses that must answer a ping.
        options:
          address:
            type: str
            required: true
            description: Address to ping.
          mtu:
            type: int
            default: 1500
            description: Packet size in bytes. Packets are sent unfragmented.
          interface:
            type: str
            description: Interface to send from.
          what:
            type: str
            default: the address
            description: Name of the target in error messages.
      pve_network_wait_for_cluster:
        type: bool
        default: true
        description: >-
          Change a cluster member only while the cluster has quorum and Ceph is healthy. Set it to V(false) to repair a
          network that splits the cluster.
