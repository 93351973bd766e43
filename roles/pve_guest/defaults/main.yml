---
pve_guest_vmid: given
pve_guest_defaults: {}
pve_guest_storages: {}
pve_guest_pairs: []
pve_guest_firewall_state: merged
pve_guest_state: merged
pve_guest_remove: []
pve_guest_rebuild: []
pve_guest_ignore_volumes: []
pve_guest_exclude_tags: []
pve_guest_exclude_pools: []
pve_guest_protect_backups: true
# Only for inventories that refer to a default of an earlier release. The role takes these values as not set.
pve_guests: "{{ __pve_unset | default([]) }}"  # noqa: var-naming[no-role-prefix]
pve_guest_images: "{{ __pve_unset | default([]) }}"
pve_guest_snippets: "{{ __pve_unset | default([]) }}"
pve_guest_vms: "{{ __pve_unset | default([]) }}"
pve_guest_containers: "{{ __pve_unset | default([]) }}"
pve_guest_firewalls: "{{ __pve_unset | default([]) }}"
