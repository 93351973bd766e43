---
argument_specs:
  main:
    short_description: Write manual changes as a patch for the inventory
    version_added: 0.5.0
    description:
      - Writes a patch that makes the inventory agree with the cluster. It changes neither of them.
    options:
      pve_patch_file:
        type: str
        default: inventory.patch
        description: File on the controller to write the patch to. A relative path starts in the current directory.
      pve_patch_adopt:
        type: list
        elements: str
        default: []
        description: The undeclared objects to add, by identifier, guest name or variable, or C(all).
