---
- name: Validate the inventory
  baremetal.proxmox.validate_inventory:
    pattern: "{{ pve_hosts | default('pve') }}"
    # The whole group, regardless of --limit
    hosts: "{{ query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) }}"
    fail: true
  delegate_to: localhost
  run_once: true
  register: __pve_validate
