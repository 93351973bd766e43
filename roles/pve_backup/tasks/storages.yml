---
- name: Gather the fingerprints of the backup servers
  baremetal.proxmox.step: {name: backup.servers, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'backup.servers') }}"
  delegate_to: "{{ item }}"
  run_once: true
  register: __pve_backup_servers

- name: Check which storages can log in
  baremetal.proxmox.step: {name: backup.logins}
  run_once: true
  register: __pve_backup_known

- name: Look for encrypted backups before a key is generated
  baremetal.proxmox.step: {name: backup.existing_keys, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'backup.existing_keys') }}"
  delegate_to: "{{ item }}"
  run_once: true
  register: __pve_backup_existing_keys

- name: Check the backup servers and storages
  baremetal.proxmox.step: {name: backup.check}
  run_once: true

- name: Create namespaces, users and API tokens on the backup servers
  baremetal.proxmox.step: {name: backup.accounts, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'backup.accounts') }}"
  delegate_to: "{{ item }}"
  run_once: true
  register: __pve_backup_accounts
  no_log: "{{ lookup('baremetal.proxmox.due', 'backup.secret') }}"

- name: Configure storages
  baremetal.proxmox.step: {name: backup.storages}
  run_once: true
  no_log: "{{ lookup('baremetal.proxmox.due', 'backup.secret') }}"

- name: Save encryption keys on the controller
  ansible.builtin.include_tasks: keys.yml
  when: lookup('baremetal.proxmox.due', 'backup.cluster_keys')

- name: Test new and changed storages with a small backup
  baremetal.proxmox.step: {name: backup.tests, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'backup.tests') }}"
  delegate_to: "{{ item }}"
  run_once: true
  register: __pve_backup_tests

- name: Remove the test backups
  baremetal.proxmox.step: {name: backup.cleanup, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'backup.cleanup') }}"
  delegate_to: "{{ item }}"
  run_once: true
  # The server is as it was before the test
  changed_when: false
