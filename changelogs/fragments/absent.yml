---
minor_changes:
  - >-
    ``state: absent`` removes a single item of any resource list, in modules and in the inventory. See ``docs/removing.md``.
