---
breaking_changes:
  - No empty guest takes the place of a lost one and pushes out its backups. A run refuses to create a guest that has backups with
    its VMID and name. Restore it, or request a rebuild with ``rebuild`` and ``pve_guest_rebuild``.
  - A retention cannot prune the backups that somebody else's ``keep_`` key keeps. With ``merged``, a run refuses
    ``prune_backups`` that drops a key which no earlier run has listed. List the key, with its number or with 0.
bugfixes:
  - A change of ``prune_backups`` from ``keep_all`` to numbers gives no advice to list both.
