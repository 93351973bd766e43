---
- name: Check the disks of the node
  baremetal.proxmox.node_storage:
    config: "{{ pve_storage_local }}"
  check_mode: true
  changed_when: false
  register: __pve_storage_disks

- name: Refuse a LUN that several hosts claim
  ansible.builtin.fail:
    msg: >-
      {{ inventory_hostname }}: pve_storage_local: {{ item }} claims the same LUN (WWN {{ __pve_storage_shared | join(', ') }}).
      Only one host can use a disk. For a LUN that nodes share, see SAN in the README of the role pve_storage.
  vars:
    __pve_storage_shared: "{{ __pve_storage_disks.wwns | intersect(hostvars[item].__pve_storage_disks.wwns | default([])) }}"
  loop: "{{ ansible_play_hosts_all | difference([inventory_hostname]) if __pve_storage_disks.wwns else [] }}"
  when: __pve_storage_shared | length > 0

- name: Create storage on the disks of the node
  baremetal.proxmox.node_storage:
    config: "{{ pve_storage_local }}"
  # They may add themselves to the same storage
  throttle: 1
  when: __pve_storage_disks.changes | length > 0
