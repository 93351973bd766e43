---
- name: Require a member of the cluster as the first host
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: first_member
  when: lookup('baremetal.proxmox.due', 'members.first_unknown')

- name: Find the hosts that answer
  baremetal.proxmox.step: {name: patch.reach}
  register: __pve_patch_reach
  ignore_unreachable: true
  any_errors_fatal: false

- name: Look up the addresses in NetBox
  baremetal.proxmox.step: {name: patch.addresses}
  register: __pve_guest_reserved
  check_mode: true

- name: Compare the resources with the inventory
  baremetal.proxmox.step: {name: patch.read}
  register: __pve_patch_read
  check_mode: true

- name: Write the patch
  baremetal.proxmox.step: {name: patch.write}
  delegate_to: localhost
  become: false
  diff: false
  run_once: true
  vars:
    ansible_become: false
