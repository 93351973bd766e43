---
__pve_certificate_accounts:
  config: "{{ pve_certificate_accounts | default(omit) }}"
  allow_remove: "{{ pve_certificate_allow_remove }}"
__pve_certificate_plugins: {config: "{{ pve_certificate_plugins | default(omit) }}"}
__pve_certificate_kept: {state: "{{ 'replaced' if pve_certificate_state == 'overridden' else pve_certificate_state }}"}
