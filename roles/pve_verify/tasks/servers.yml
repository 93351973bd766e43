---
- name: Gather jobs and datastores of the backup servers
  baremetal.proxmox.step: {name: verify_servers.health, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'verify_servers.health') }}"
  delegate_to: "{{ item }}"
  run_once: true
  register: __pve_verify_servers_health
  # The verdict reports these
  ignore_unreachable: true
  failed_when: false
