---
- name: Check the request
  baremetal.proxmox.step: {name: startup.selection}
  run_once: true

- name: Find the hosts that are on
  baremetal.proxmox.step: {name: shutdown.survey}
  register: __pve_power_found

- name: Turn on the nodes with monitors, and the other hosts
  ansible.builtin.import_tasks: turn_on.yml
  when: lookup('baremetal.proxmox.due', 'startup.early')

- name: Turn on the nodes without monitors
  ansible.builtin.import_tasks: turn_on.yml
  when: not lookup('baremetal.proxmox.due', 'startup.early')

- name: Wait for the nodes to answer
  baremetal.proxmox.step: {name: startup.booted}
  register: __pve_power_found

- name: Leave out hosts that have not joined the cluster
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: joined
  when: lookup('baremetal.proxmox.due', 'members.unknown')

- name: Wait for services and OSDs
  baremetal.proxmox.step: {name: startup.ready}

- name: Wait for Ceph, clear noout, and start the guests and HA
  baremetal.proxmox.step: {name: startup.guests}
  register: __pve_power_started

- name: Wait for the other hosts to answer
  baremetal.proxmox.step: {name: startup.rest}
  register: __pve_power_found

- name: Let guests start at boot again
  baremetal.proxmox.step: {name: startup.release}

- name: Show what was left alone
  baremetal.proxmox.step: {name: startup.outcome}
