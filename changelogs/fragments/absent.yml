---
minor_changes:
  - >-
    ``state: absent`` removes a single item of any resource list, in modules and in the inventory. See ``docs/removing.md``.
  - >-
    The plan names objects that were deleted from the inventory but still exist, and counts the objects that the inventory has
    never managed. The report lists both groups. To track them, runs store a record on the cluster, except in check mode. See
    ``pve_untracked`` and ``pve_inventory_name``.
