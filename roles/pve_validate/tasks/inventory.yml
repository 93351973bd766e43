---
# Only the first play of a run validates
- name: Validate the inventory
  baremetal.proxmox.validate_inventory:
    pattern: "{{ pve_hosts | default('pve') }}"
    hosts: "{{ query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve' if 'pve' in groups else 'all:!all')) }}"
    fail: true
    partial: true
  delegate_to: localhost
  run_once: true
  register: __pve_validate
  when: __pve_validate is undefined
  tags: [validate]
