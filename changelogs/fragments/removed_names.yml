---
removed_features:
  - node_remove - the option ``recover`` is gone. Run ``playbooks/recover.yml`` with ``pve_recover_remove``, which also restores
    guests from their backups, and starts them.
