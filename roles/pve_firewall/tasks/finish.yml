---
- name: Remove unlisted aliases, IP sets and security groups
  baremetal.proxmox.step: {name: firewall.unlisted}
  run_once: true

- name: Configure cluster options
  baremetal.proxmox.step: {name: firewall.options}
  run_once: true
  register: __pve_firewall

- name: Reconnect through the firewall
  baremetal.proxmox.step: {name: firewall.confirm}

- name: Keep the firewall enabled
  baremetal.proxmox.step: {name: firewall.keep}
  run_once: true
