---
- name: Gather hardware
  baremetal.proxmox.node_facts:
    gather: [cpu, disks, network, system]
  register: __pve_verify_host
  timeout: "{{ pve_read_timeout | default(180) }}"
  ignore_unreachable: true
  any_errors_fatal: false

- name: Gather guests, capacity and backups
  baremetal.proxmox.step: {name: verify.usage}
  register: __pve_verify_used

- name: Look for backups from the future on the backup servers
  baremetal.proxmox.step: {name: verify.servers, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'verify.servers') }}"
  delegate_to: "{{ item }}"
  run_once: true
  register: __pve_verify_servers
  ignore_unreachable: true
