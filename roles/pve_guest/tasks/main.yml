---
- name: Reserve addresses in NetBox
  ansible.builtin.include_tasks: reserve.yml
  when: pve_guest_netbox is defined

- name: Configure guests
  baremetal.proxmox.resources:
    config: "{{ __pve_guest_resources }}"
  run_once: true
  register: __pve_guest_result

- name: Release the addresses of removed guests
  ansible.builtin.include_tasks: release.yml
  when: __pve_guest_reserved.unused | default([]) | length > 0
