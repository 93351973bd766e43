---
- name: Initialize Ceph
  baremetal.proxmox.step: {name: ceph.init}
  delegate_to: "{{ lookup('baremetal.proxmox.decided', 'ceph.first') }}"
  run_once: true

# One include per host, so that a monitor that cannot join the quorum stops the run
- name: Create monitors one at a time
  ansible.builtin.include_tasks: monitor.yml
  loop: "{{ query('baremetal.proxmox.decided', 'ceph.new_monitors') }}"
  loop_control:
    loop_var: __pve_turn

- name: Create managers
  baremetal.proxmox.step: {name: ceph.manager}

- name: Configure Ceph settings
  baremetal.proxmox.step: {name: ceph.settings}
  delegate_to: "{{ lookup('baremetal.proxmox.decided', 'ceph.first') }}"
  run_once: true

- name: Configure manager modules
  baremetal.proxmox.step: {name: ceph.manager_modules}
  delegate_to: "{{ lookup('baremetal.proxmox.decided', 'ceph.first') }}"
  run_once: true

- name: Renew the keys of storages
  baremetal.proxmox.step: {name: ceph.storage_keys}
  delegate_to: "{{ lookup('baremetal.proxmox.decided', 'ceph.first') }}"
  run_once: true
