---
# playbooks/resources.yml loads this file, too, and without the defaults of the role
__pve_guest_items: >-
  {{ pve_guests | default([]) | baremetal.proxmox.guest_items(networks=pve_networks | default({}),
     images=pve_guest_images | default([]), defaults=pve_guest_defaults | default({}),
     numbers=pve_guest_vmid | default('given'), storages=pve_guest_storages | default({}),
     pairs=pve_guest_pairs | default([]), state=pve_guest_state | default('merged'),
     created=(__pve_guest_result | default(pve_access_result) | default({})).modules.vm.created | default([]),
     ready=__pve_guest_ready | default('all'),
     addresses=__pve_guest_reserved.addresses | default(none if pve_guest_netbox is defined else {})) }}
# What planned_changes says about addresses
__pve_guest_address_work: >-
  {{ (__pve_guest_reserved.changes | default([]) | map(attribute='item') | map('regex_replace', '^', 'reserve '))
     + (dict(__pve_guest_reserved.unused | default([]) | map(attribute='name')
             | map('regex_replace', '^', 'release the address of ') | product([['destroys']]))
        | dict2items(key_name='change', value_name='effects')) }}
__pve_guest_resources:
  # without the state: it says what happens to guests, and the list of images is never complete
  guest_image:
    config: "{{ pve_guest_images | default([]) }}"
  container:
    # in this order, Ansible shows what the filter says of wrong guests
    config: "{{ __pve_guest_items.container + pve_guest_containers | default([]) }}"
    # playbooks/guest_system.yml creates them
    keep: "{{ __pve_guest_items.late.container | map(attribute='vmid') | map('string') }}"
    state: "{{ pve_guest_state | default(omit) }}"
    allow_remove: "{{ pve_guest_remove | default(omit) }}"
  vm:
    config: "{{ __pve_guest_items.vm + pve_guest_vms | default([]) }}"
    # playbooks/guest_system.yml creates them
    keep: "{{ __pve_guest_items.late.vm | map(attribute='vmid') | map('string') }}"
    state: "{{ pve_guest_state | default(omit) }}"
    allow_remove: "{{ pve_guest_remove | default(omit) }}"
# After playbooks/guest_system.yml has installed the packages of templates
__pve_guest_late: >-
  {{ {'container': {'config': __pve_guest_items.late.container}, 'vm': {'config': __pve_guest_items.late.vm}}
     if __pve_guest_items.late.container + __pve_guest_items.late.vm else {} }}
