---
- name: Create the key of the object gateway
  baremetal.proxmox.step: {name: gateways.key, item: "{{ __pve_turn }}"}
  changed_when: false
  no_log: true
  register: __pve_gateways_key

- name: Configure the Ceph repository of a machine outside of the cluster
  baremetal.proxmox.step: {name: gateways.repository, item: "{{ __pve_turn }}"}
  delegate_to: "{{ __pve_turn }}"

- name: Read the addresses of the monitors
  baremetal.proxmox.step: {name: gateways.monitors, item: "{{ __pve_turn }}"}
  check_mode: false
  register: __pve_gateways_monitors

- name: Configure the object gateway
  baremetal.proxmox.step: {name: gateways.gateway, item: "{{ __pve_turn }}"}
  delegate_to: "{{ __pve_turn }}"
  register: __pve_ceph_gateway
