---
argument_specs:
  main:
    short_description: Manage software-defined networks
    description:
      - Manages the SDN zones, VNets, subnets, controllers, fabrics and plugins of a cluster. All changes are applied at once.
      - The role only manages the lists that you set.
    options:
      pve_sdn_state:
        type: str
        choices: [merged, replaced, overridden]
        default: merged
        description: >-
          How the lists are applied. V(merged) adds and updates items. V(replaced) also resets omitted options to their
          defaults, and V(overridden) also removes unlisted items.
      pve_sdn_apply_pending:
        type: bool
        default: false
        description: Also apply pending changes made by others. By default, the role fails if there are any.
      pve_sdn_controllers:
        type: list
        elements: dict
        description: SDN controllers, in the same format as the C(controllers) option of the M(baremetal.proxmox.sdn) module.
      pve_sdn_zones:
        type: list
        elements: dict
        description: SDN zones, in the same format as the C(zones) option of the M(baremetal.proxmox.sdn) module.
      pve_sdn_vnets:
        type: list
        elements: dict
        description: SDN VNets, in the same format as the C(vnets) option of the M(baremetal.proxmox.sdn) module.
      pve_sdn_subnets:
        type: list
        elements: dict
        description: SDN subnets, in the same format as the C(subnets) option of the M(baremetal.proxmox.sdn) module.
      pve_sdn_fabrics:
        type: list
        elements: dict
        description: SDN fabrics, in the same format as the C(fabrics) option of the M(baremetal.proxmox.sdn) module.
      pve_sdn_dns:
        type: list
        elements: dict
        description: SDN DNS plugins, in the same format as the C(dns) option of the M(baremetal.proxmox.sdn) module.
      pve_sdn_ipams:
        type: list
        elements: dict
        description: SDN IPAM plugins, in the same format as the C(ipams) option of the M(baremetal.proxmox.sdn) module.
      pve_sdn_fabric_nodes:
        type: list
        elements: dict
        description: Nodes of SDN fabrics, in the same format as the C(fabric_nodes) option of the M(baremetal.proxmox.sdn)
          module.
