minor_changes:
  - pve_guest - The plan and the run warn if ``pve_guest_defaults`` gives a new clone or imported VM less memory than its source
    has. They no longer warn that the default ``memory`` and ``disk`` have no effect on existing ones.
  - If a run refuses an approved plan, it names the values that differ from the approved ones.
