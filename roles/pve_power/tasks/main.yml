---
- name: Check the request
  baremetal.proxmox.step: {name: shutdown.request}
  run_once: true

- name: Leave out hosts that have not joined the cluster
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: joined
  when: lookup('baremetal.proxmox.due', 'members.unknown')

- name: Name the nodes that are cut off
  baremetal.proxmox.step: {name: members.kept_cuts}
  run_once: true

- name: Find the hosts that are on
  baremetal.proxmox.step: {name: shutdown.survey}
  register: __pve_power_found

- name: Ask the BMCs if no node answers
  baremetal.proxmox.step: {name: shutdown.silent}
  delegate_to: localhost
  become: false
  register: __pve_power_bmc

- name: Check the hosts
  baremetal.proxmox.step: {name: shutdown.reach}

- name: Check the cluster
  baremetal.proxmox.step: {name: shutdown.obstacles}
  check_mode: true
  when: not ansible_check_mode

- name: Install the Python libraries
  baremetal.proxmox.step: {name: shutdown.libraries}

- name: Keep guests from starting at the next boot
  baremetal.proxmox.step: {name: shutdown.hold}

- name: Stop HA and the guests, and set noout
  baremetal.proxmox.step: {name: shutdown.cluster}
  register: __pve_power_stopped

- name: Find the other hosts that are still on
  baremetal.proxmox.step: {name: shutdown.remaining}
  register: __pve_power_still

- name: Stop scheduled jobs and the other clients of Ceph
  baremetal.proxmox.step: {name: shutdown.clients}

- name: Turn off the machines
  ansible.builtin.include_tasks: turn_off.yml
  loop: [nodes without monitors, nodes with monitors, other hosts]
  loop_control:
    loop_var: __pve_power_wave
