---
- name: Gather host and Ceph information
  ansible.builtin.import_tasks: read.yml

- name: Check the plan
  baremetal.proxmox.step: {name: ceph.check}
  run_once: true

- name: Install packages
  ansible.builtin.import_tasks: packages.yml

- name: Deploy monitors and managers
  ansible.builtin.import_tasks: monitors.yml

- name: Deploy OSDs
  ansible.builtin.import_tasks: osds.yml

- name: Configure CRUSH rules, pools and file systems
  ansible.builtin.import_tasks: data.yml

- name: Deploy object gateways
  ansible.builtin.include_tasks: gateways.yml
  when: lookup('baremetal.proxmox.due', 'gateways.wanted')

- name: Remove daemons
  ansible.builtin.include_tasks: remove.yml
  when: lookup('baremetal.proxmox.due', 'ceph_end.removes')

- name: Wait until Ceph has settled
  baremetal.proxmox.step: {name: ceph_end.health}
  delegate_to: "{{ lookup('baremetal.proxmox.decided', 'ceph.first') }}"
  run_once: true
