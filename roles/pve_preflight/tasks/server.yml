---
- name: Gather hardware information
  ansible.builtin.import_tasks: facts.yml

- name: Look for Proxmox Backup Server
  baremetal.proxmox.step: {name: server_preflight.read}
  register: __pve_server_preflight_read

- name: Evaluate the preflight results
  baremetal.proxmox.step: {name: server_preflight.verdict}
  register: __pve_server_preflight_verdict
