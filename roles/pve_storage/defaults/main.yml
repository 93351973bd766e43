---
pve_storage_definitions: "{{ pve_storage_config | default([]) }}"
pve_storage_local: []
pve_storage_state: merged
