---
# Lists that are not set are not managed
__pve_ha_wanted: >-
  {{ (pve_ha_guests | default([]) + pve_ha_placement | default([])) | length > 0
     or (pve_ha_state == 'overridden' and (pve_ha_guests is defined or pve_ha_placement is defined)) }}
__pve_ha_fencing: >-
  {{ {inventory_hostname: __pve_ha_host.node.watchdogs}
     | baremetal.proxmox.ha_fencing(wanted={inventory_hostname: pve_ha_watchdog}) }}
__pve_ha_resources:
  datacenter_options:
    config: "{{ {'ha': {'shutdown_policy': pve_ha_shutdown_policy}} if pve_ha_shutdown_policy is defined else omit }}"
  ha:
    guests: "{{ pve_ha_guests | default(omit) }}"
    placement: "{{ pve_ha_placement | default(omit) }}"
    state: "{{ pve_ha_state }}"
# For playbooks/compare.yml: the modules that this role runs
__pve_ha_steps:
  - step: fencing
    problems: >-
      {{ __pve_ha_fencing.findings
         if __pve_ha_wanted and pve_ha_watchdog_check | baremetal.proxmox.switch('pve_ha_watchdog_check') else [] }}
    unknown: "{{ __pve_ha_fencing.notes if __pve_ha_wanted else [] }}"
    modules: "{{ {'node_settings': {'config': {'watchdog': pve_ha_watchdog}}} if __pve_ha_wanted else {} }}"
