---
minor_changes:
  - The validation finds a ``pve_history_runs`` below 1.
  - bmc - the advice for a BMC names ``pve_power_bmc`` if the login comes from that variable.
