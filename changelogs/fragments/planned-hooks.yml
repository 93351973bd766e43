---
major_changes:
  - >-
    A hook with ``plan: true`` in ``pve_task_hooks`` runs in check mode for the plan. Each of its tasks that would change
    something is a line with its diff, which the approval, ``pve_plan_fail`` and the history include. A run skips such a hook if
    it has nothing to do.
