---
argument_specs:
  main:
    short_description: Configure high availability
    description:
      - Manages HA resources, their placement and the watchdog that fences a node.
      - The same placement becomes HA groups on Proxmox VE 8 and HA rules on Proxmox VE 9.
      - The role only manages the lists that you set.
    options:
      pve_ha_guests:
        type: list
        elements: dict
        description: HA resources, in the same format as the C(config) option of the M(baremetal.proxmox.ha_resource) module.
      pve_ha_placement:
        type: list
        elements: dict
        description: Placement rules that control on which nodes the HA guests run.
        options:
          name:
            type: str
            required: true
            description: Name of the HA group or rule.
          state:
            type: str
            choices: [present, absent]
            version_added: 0.5.0
            description: V(absent) removes the group or rule. Any other entry requires C(how) and C(guests).
          how:
            type: str
            choices: [pin, prefer, exclude, avoid, together, apart]
            description: >-
              Type of placement. V(pin) restricts the guests to the listed nodes, whereas V(prefer) lets them run elsewhere if
              none of these nodes is online. V(exclude) keeps the guests off the listed nodes, whereas V(avoid) only does so
              as long as another node is online. V(together) keeps the guests on the same node, and V(apart) keeps them on
              different nodes. V(together) and V(apart) require Proxmox VE 9. V(exclude) and V(avoid) require Proxmox VE 9.2.6
              on all nodes.
          guests:
            type: list
            elements: str
            description: Guests to place, such as vm:110. They must be listed in C(pve_ha_guests).
          nodes:
            type: list
            elements: str
            description: >-
              Nodes for V(pin), V(prefer), V(exclude) and V(avoid). With C(pin) and C(prefer), you can also write
              C(NODE:PRIORITY), and HA prefers the nodes with the highest priority.
          comment:
            type: str
            description: Comment.
      pve_ha_state:
        type: str
        choices: [merged, overridden]
        default: merged
        description: >-
          How the lists are applied. V(merged) adds and updates items, and V(overridden) also removes HA resources, groups and
          rules that are not listed. The guests themselves are kept.
      pve_ha_shutdown_policy:
        type: str
        choices: [conditional, failover, freeze, migrate]
        description: What happens to HA guests when their node shuts down. If not set, the current policy is kept.
      pve_ha_watchdog_check:
        type: bool
        default: true
        description: >-
          Fail if a node has no working watchdog. Disable this check if the nodes are containers, which have no watchdog.
