---
minor_changes:
  - The validation finds a rule in ``pve_upgrade_guests`` that is not ``migrate``, ``interrupt`` or ``keep``.
  - guest_restore, accept_canary - refuse a ``spare_vmid`` that is no VMID, as the validation and ``guest_drill`` do.
