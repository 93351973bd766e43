---
pve_mapping_state: merged
# Only for inventories that refer to a default of an earlier release. The role takes these values as not set.
pve_mapping_config: "{{ __pve_unset | default([]) }}"
pve_mapping_resources: "{{ pve_mapping_config | default([]) }}"
