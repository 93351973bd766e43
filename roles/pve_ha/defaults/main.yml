---
pve_ha_state: merged
pve_ha_watchdog: "{{ pve_host_watchdog | default(none) }}"
pve_ha_watchdog_check: true
