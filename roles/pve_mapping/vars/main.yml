---
# playbooks/resources.yml loads this file, too, and without the defaults of the role
__pve_mapping_resources:
  hardware_mapping:
    config: "{{ pve_mapping_resources | default(pve_mapping_config | default([])) }}"
    state: "{{ pve_mapping_state | default(omit) }}"
