minor_changes:
  - >-
    Design warnings of the validation have IDs, and ``pve_validate_known`` accepts each with a reason. ``docs/design.md`` lists
    them.
