---
argument_specs:
  main:
    short_description: Generate a patch that copies manual changes into the inventory
    version_added: 0.5.0
    description:
      - Writes a patch that makes the inventory agree with the cluster. It changes neither of them.
    options:
      pve_patch_file:
        type: str
        default: inventory.patch
        description: File on the controller to write the patch to. A relative path is resolved from the current directory.
      pve_patch_adopt:
        type: list
        elements: str
        default: []
        description: >-
          Objects that exist only on the cluster and should be added to the inventory. Each entry is an identifier, a guest
          name, a variable name, or C(all).
