---
- name: Read the keys from the cluster
  baremetal.proxmox.step: {name: backup.cluster_keys, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'backup.cluster_keys') }}"
  run_once: true
  register: __pve_backup_keys
  no_log: true

- name: Create missing directories for them
  baremetal.proxmox.step: {name: backup.key_directories}
  delegate_to: localhost
  become: false
  run_once: true

- name: Write the key files
  baremetal.proxmox.step: {name: backup.key_files}
  delegate_to: localhost
  become: false
  run_once: true
  no_log: "{{ not ansible_check_mode }}"

- name: Say how to keep the new keys
  baremetal.proxmox.step: {name: backup.new_keys}
  run_once: true
