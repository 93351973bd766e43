---
- name: Gather the configuration
  baremetal.proxmox.inventory_info:
    gather: "{{ __pve_gather_parts }}"
  register: __pve_gather_found

- name: Write the inventory
  baremetal.proxmox.inventory_files:
    directory: "{{ __pve_gather.directory }}"
    groups: "{{ __pve_gather.groups }}"
    found: __pve_gather_found
    keep: "{{ __pve_gather.keep }}"
    overwrite: "{{ __pve_gather.overwrite }}"
  register: __pve_gather_written
  run_once: true

- name: Show settings that the inventory does not cover
  ansible.builtin.debug:
    msg: "{{ __pve_gather_written.notes }}"
  run_once: true
  when: __pve_gather_written.notes | length > 0

- name: Show other inventory files in the directory
  ansible.builtin.debug:
    msg: "{{ __pve_gather.directory }}: contains other inventory files: {{ __pve_gather_written.others | join(', ') }}"
  run_once: true
  when: __pve_gather_written.others | length > 0
