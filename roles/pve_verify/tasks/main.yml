---
- name: Gather what the comparison has not read
  ansible.builtin.include_tasks: gather.yml
  when: lookup('baremetal.proxmox.due', 'verify.read', 'verify.own_checks')

- name: Ask the backup servers, and test the notification targets
  when: lookup('baremetal.proxmox.due', 'verify_servers.wanted')
  block:
    - name: Ask the backup servers
      ansible.builtin.include_tasks: servers.yml

    - name: Test the notification targets
      ansible.builtin.import_tasks: messages.yml

- name: Check the access and the disks
  # The verdict reports a host that does not answer
  ignore_unreachable: true
  any_errors_fatal: false
  block:
    - name: Look for access that the inventory no longer grants
      baremetal.proxmox.step: {name: verify.grants, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'verify.grants') }}"
      delegate_to: "{{ item }}"
      register: __pve_verify_grants

    - name: Read how the realms connect to their directories
      baremetal.proxmox.step: {name: verify.realms, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'verify.realms') }}"
      delegate_to: "{{ item }}"
      register: __pve_verify_realms

    - name: Compare ZFS pools and OSDs with the inventory
      baremetal.proxmox.step: {name: verify.disks, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'verify.disks') }}"
      delegate_to: "{{ item }}"
      register: __pve_verify_disks

- name: Look for problems
  baremetal.proxmox.step: {name: verify.verdict}
  run_once: true
  register: __pve_verdict

# An artifact in AWX
- name: Return the problems
  ansible.builtin.set_stats:
    data:
      proxmox_findings: "{{ __pve_verdict.findings }}"
  run_once: true

# Before the failure, because an ill cluster has warnings too
- name: Show the cluster summary
  ansible.builtin.debug:
    msg: "{{ __pve_verdict.summary }}"
  run_once: true
  when: __pve_verdict.summary | length > 0

- name: Check the health of the cluster
  ansible.builtin.assert:
    that: __pve_verdict.passed
    fail_msg: "{{ query('baremetal.proxmox.decided', 'verify.problems') }}"
    quiet: true
  run_once: true
  when: __pve_site is undefined
