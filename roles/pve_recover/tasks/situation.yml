---
- name: Check the request
  baremetal.proxmox.step: {name: recover.request}
  run_once: true

- name: Try to log in to the lost nodes
  baremetal.proxmox.step: {name: recover.login}
  register: __pve_recover_login

# A new machine may have no Python yet
- name: Ask the nodes about the cluster
  baremetal.proxmox.step: {name: recover.read}
  register: __pve_read
  timeout: "{{ pve_read_timeout | default(180, true) }}"
  ignore_unreachable: true
  any_errors_fatal: false
  failed_when: false

- name: Find out what has happened
  baremetal.proxmox.step: {name: recover.situation}
  run_once: true
  register: __pve_recover_situation

# The step recover.page judges a failure
- name: Log in to the BMCs of the lost nodes
  baremetal.proxmox.step: {name: recover.bmc}
  delegate_to: localhost
  become: false
  register: __pve_recover_bmc
  failed_when: false

- name: Look for signs of life, and for the copies of each guest
  baremetal.proxmox.step: {name: recover.preview}
  check_mode: true
  diff: false
  register: __pve_recover_preview
  when: lookup('baremetal.proxmox.due', 'recover.previews')

- name: Look at Ceph's monitors
  ansible.builtin.import_tasks: ceph_preview.yml

- name: Show the recovery
  baremetal.proxmox.step: {name: recover.page}
  run_once: true

- name: Make sure that the lost nodes are off, and prepare the cluster
  ansible.builtin.include_tasks: prepare.yml
  when: lookup('baremetal.proxmox.due', 'recover.acts')
