---
# Evaluates the list here, so that an error in it stops the run before anything is changed
- name: Show the addresses that must respond
  ansible.builtin.debug:
    msg: "{{ __pve_network_pings + pve_network_confirm_pings }}"
    verbosity: 1

- name: Apply the network change
  baremetal.proxmox.node_network:
    config: "{{ pve_network_interfaces }}"
    state: "{{ pve_network_state }}"
    confirm_timeout: "{{ pve_network_confirm_timeout }}"
    variable: pve_network_interfaces
    host: "{{ inventory_hostname }}"
  register: __pve_network_change

- name: Reconnect, test connectivity and confirm the change
  baremetal.proxmox.node_network_confirm:
    transaction: "{{ __pve_network_change.transaction }}"
    pings: "{{ __pve_network_pings + pve_network_confirm_pings }}"
    cluster: "{{ pve_network_confirm_cluster | baremetal.proxmox.switch('pve_network_confirm_cluster') }}"
  when: __pve_network_change.transaction is defined
