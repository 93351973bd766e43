---
- name: Compare the network with the inventory
  baremetal.proxmox.step: {name: server_network.survey}
  check_mode: true
  register: __pve_network_plan

- name: Gather the addresses of the servers
  baremetal.proxmox.step: {name: server_network.read}
  register: __pve_read

- name: Install network packages
  when: lookup('baremetal.proxmox.due', 'server_network.packages')
  block:
    - name: Finish interrupted installations and download the package lists
      baremetal.proxmox.step: {name: server_network.package_lists}

    - name: Install ifupdown2 and related packages
      baremetal.proxmox.step: {name: server_network.packages}

    - name: Purge ifupdown, and keep the network enabled at boot
      baremetal.proxmox.step: {name: server_network.remains}

- name: Apply the network change
  baremetal.proxmox.step: {name: server_network.change}
  register: __pve_server_network_change

- name: Reconnect, test connectivity and confirm the change
  baremetal.proxmox.step: {name: server_network.confirm}
