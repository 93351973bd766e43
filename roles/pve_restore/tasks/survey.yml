---
# The machines may be bare, or not there yet
- name: Look for the storages of the backups
  baremetal.proxmox.step: {name: restore.read}
  register: __pve_read
  ignore_unreachable: true
  any_errors_fatal: false
  failed_when: false

- name: Check what is to be restored
  baremetal.proxmox.step: {name: restore.choice}
  run_once: true

- name: Query the backup servers that are not connected to the cluster yet
  baremetal.proxmox.step: {name: restore.servers, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'restore.servers') }}"
  delegate_to: "{{ item }}"
  run_once: true
  register: __pve_survivors

- name: Check their backups and keys
  baremetal.proxmox.step: {name: restore.keys}
  run_once: true
