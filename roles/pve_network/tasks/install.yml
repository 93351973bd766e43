---
- name: Finish interrupted installations and download the package lists
  baremetal.proxmox.step: {name: network.package_lists}

- name: Install ifupdown2 and related packages
  baremetal.proxmox.step: {name: network.packages}

- name: Purge ifupdown, and keep the network enabled at boot
  baremetal.proxmox.step: {name: network.remains}

- name: Compare again, including the checks of ifupdown2
  baremetal.proxmox.step: {name: network.survey}
  check_mode: true
  register: __pve_network_plan
