---
pve_mapping_resources: "{{ pve_mapping_config | default([]) }}"
pve_mapping_state: merged
