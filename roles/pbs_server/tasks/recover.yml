---
- name: Check which server is recovered
  baremetal.proxmox.step: {name: recovery.named}
  run_once: true

- name: Ensure Python is installed
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_host
    tasks_from: python
    rolespec_validate: false
  when: lookup('baremetal.proxmox.due', 'recovery.lost')

- name: Gather the addresses of the servers
  baremetal.proxmox.step: {name: recovery.read}
  register: __pve_read

- name: Look for copies
  baremetal.proxmox.step: {name: recovery.check}
  run_once: true

- name: Hold backups, and the jobs that remove them
  baremetal.proxmox.step: {name: recovery.hold}

- name: Set up the server without its jobs and permissions
  ansible.builtin.include_tasks: main.yml
  vars: {__pve_recovering: true}
  when: not ansible_check_mode and lookup('baremetal.proxmox.due', 'recovery.lost')

- name: Hold the garbage collection of new datastores
  baremetal.proxmox.step: {name: recovery.hold}
  when: not ansible_check_mode

- name: Allow reading the copies
  baremetal.proxmox.step: {name: recovery.share}
  register: __pve_recovery_shared

- name: Show the copies
  baremetal.proxmox.step: {name: recovery.survey}

- name: Copy the backups back
  when: not ansible_check_mode
  block:
    - name: Gather the fingerprints of the servers with copies
      baremetal.proxmox.step: {name: recovery.certificate}
      register: __pve_recovery_certificate

    - name: Read their tokens
      baremetal.proxmox.step: {name: recovery.secret}
      register: __pve_recovery_access
      no_log: true

    - name: Copy and compare the backups, and set their owners
      baremetal.proxmox.step: {name: recovery.copy}
      register: __pve_recovery_copy

    - name: Release backups and jobs
      baremetal.proxmox.step: {name: recovery.release}
