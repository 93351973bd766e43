---
argument_specs:
  main:
    short_description: Manage hardware mappings
    description:
      - Manages the PCI, USB and directory mappings of a cluster.
    options:
      pve_mapping_resources:
        type: list
        elements: dict
        description: Hardware mappings, in the same format as the C(config) option of the M(baremetal.proxmox.hardware_mapping)
          module.
      pve_mapping_state:
        type: str
        choices: [merged, replaced, overridden, deleted]
        default: merged
        description: >-
          How the list is applied. V(merged) adds and updates items. V(replaced) also resets omitted options to their
          defaults, and V(overridden) also removes unlisted items. V(deleted) removes the listed items.
