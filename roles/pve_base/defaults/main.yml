---
pve_base_proxy_exceptions: []
# Only for inventories that refer to a default of an earlier release. The role takes this value as not set.
pve_base_guests: "{{ __pve_unset | default(true) }}"
