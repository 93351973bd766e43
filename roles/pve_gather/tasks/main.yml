---
# The others are gathered without it, and the run fails at its end
- name: Skip unreachable hosts
  baremetal.proxmox.step: {name: gather.reach}
  any_errors_fatal: false

- name: Find the members of the cluster
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: membership
  when: lookup('baremetal.proxmox.due', 'members.unknown')

- name: Gather the configuration
  baremetal.proxmox.inventory_info:
    gather: "{{ __pve_gather_parts }}"
    excluded_guests: "{{ lookup('baremetal.proxmox.decided', 'gather.excluded') }}"
  register: __pve_gather_found

- name: Write the inventory
  baremetal.proxmox.inventory_files:
    directory: "{{ __pve_gather_options.directory }}"
    groups: "{{ __pve_gather_options.groups }}"
    found: __pve_gather_found
    keep: "{{ __pve_gather_options.keep }}"
    overwrite: "{{ __pve_gather_options.overwrite }}"
    project: "{{ __pve_gather_options.project }}"
    collection_url: "{{ __pve_gather_options.collection_url | default(omit) }}"
    collection_version: "{{ __pve_gather_options.collection_version | default(omit) }}"
  register: __pve_gather_written
  run_once: true

- name: Show settings that the inventory does not cover
  ansible.builtin.debug:
    msg: "{{ __pve_gather_written.notes }}"
  run_once: true
  when: __pve_gather_written.notes | length > 0

- name: Show other inventory files in the directory
  ansible.builtin.debug:
    msg: "{{ __pve_gather_options.directory }}: contains other inventory files: {{ __pve_gather_written.others | join(', ') }}"
  run_once: true
  when: __pve_gather_written.others | length > 0
