---
# Evaluates the list here, so that an error in it stops the run before anything is changed
- name: Show the addresses that must respond
  ansible.builtin.debug:
    msg: "{{ query('baremetal.proxmox.decided', 'network.pings') }}"
    verbosity: 1

- name: Apply the network change
  baremetal.proxmox.step: {name: network.change}
  register: __pve_network_change

- name: Reconnect, test connectivity and confirm the change
  baremetal.proxmox.step: {name: network.confirm}
