---
argument_specs:
  main:
    short_description: Manage the firewall of a cluster and its nodes
    description:
      - Node rules and options apply to each host, everything else to the whole cluster. The role only manages the settings
        that you define.
      - A newly enabled firewall turns itself off after 60 seconds unless Ansible can reconnect to every host of the play.
    options:
      pve_firewall_state:
        type: str
        choices: [merged, replaced, overridden]
        default: merged
        description: >-
          How the lists are applied. V(merged) adds and updates items. V(replaced) and V(overridden) make the rules match the
          list exactly, including their order. V(overridden) also removes unlisted aliases, IP sets and security groups.
      pve_firewall_options:
        type: dict
        description: Firewall options of the cluster, in the same format as the C(config) option of the
          M(baremetal.proxmox.firewall_options) module.
      pve_firewall_aliases:
        type: list
        elements: dict
        description: Firewall aliases, in the same format as the C(config) option of the M(baremetal.proxmox.firewall_alias)
          module.
      pve_firewall_ipsets:
        type: list
        elements: dict
        description: IP sets of the firewall, in the same format as the C(config) option of the
          M(baremetal.proxmox.firewall_ipset) module.
      pve_firewall_groups:
        type: list
        elements: dict
        description: Security groups of the firewall, in the same format as the C(config) option of the
          M(baremetal.proxmox.firewall_group) module.
      pve_firewall_rules:
        type: list
        elements: dict
        description: Firewall rules of the cluster, in the same format as the C(config) option of
          the M(baremetal.proxmox.firewall_rule) module.
      pve_firewall_node_rules:
        type: list
        elements: dict
        description: Firewall rules of a node, in the same format as the C(config) option of the
          M(baremetal.proxmox.firewall_node_rule) module.
      pve_firewall_node_options:
        type: dict
        description: Firewall options of a node, in the same format as the C(config) option of the
          M(baremetal.proxmox.firewall_node_options) module.
      pve_firewall_local_network_suffices:
        type: bool
        default: false
        description: >-
          Enable the firewall even if no rule allows remote administration. Only the nodes' own network can then reach SSH and
          the web interface.
      pve_firewall_allow_lockout:
        type: bool
        default: false
        description: Apply changes that would lock out this Ansible run.
      pve_firewall_allow_disconnect:
        type: bool
        default: false
        version_added: 0.5.0
        description: Apply changes that would drop SDN or Ceph traffic that running guests depend on.
      pve_firewall_feature_rules:
        type: bool
        default: true
        version_added: 0.5.0
        description: >-
          Add the cluster rules that an enabled firewall lacks for the features of the inventory, such as Ceph, SDN and a
          migration network. They come before O(pve_firewall_rules).
