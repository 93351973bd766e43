---
pve_ha_state: merged
pve_ha_watchdog_check: true
