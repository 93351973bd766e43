---
minor_changes:
  - >-
    ``state: absent`` removes a single item of any resource list, in modules and in the inventory. See ``docs/removing.md``.
  - >-
    The plan names objects that the inventory no longer declares and that still exist, and counts those that others have created.
    The report lists both. Real runs keep a record on the cluster for this. See ``pve_untracked`` and ``pve_inventory_name``.
