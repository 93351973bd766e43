---
breaking_changes:
  - Forgetting ``pve_restore_guests`` cannot restore every missing guest. To restore the whole site, pass the cluster's name with
    ``-e pve_restore_confirm=NAME``, and in AWX add that variable to an old template.
