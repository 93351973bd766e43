---
- name: Gather the fingerprints of the backup servers
  baremetal.proxmox.step: {name: guest_files.servers, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'guest_files.servers') }}"
  delegate_to: "{{ item }}"
  register: __pve_backup_servers

- name: Read the tokens of this guest
  baremetal.proxmox.step: {name: guest_files.tokens, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'guest_files.tokens') }}"
  delegate_to: "{{ item.split(' ') | first }}"
  register: __pve_guest_files_tokens
  no_log: true

- name: Configure the timers
  baremetal.proxmox.step: {name: guest_files.timers}
  register: __pve_guest_files_timers

- name: Forget the secrets
  ansible.builtin.set_fact:
    __pve_guest_files_tokens: {}

- name: Remove the test backups
  baremetal.proxmox.step: {name: guest_files.cleanup, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'guest_files.cleanup') }}"
  delegate_to: "{{ item }}"
  # The server is as it was before the test
  changed_when: false
