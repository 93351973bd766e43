---
- name: Remove object gateways
  baremetal.proxmox.step: {name: gateways.removal, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'gateways.removal') }}"
  delegate_to: "{{ item }}"
  run_once: true

- name: Remove the keys of the object gateways
  baremetal.proxmox.step: {name: gateways.key_removal}
  changed_when: false
  delegate_to: "{{ lookup('baremetal.proxmox.decided', 'ceph.first') }}"
  run_once: true

# One at a time, because each removal checks which daemons remain
- name: Remove metadata servers
  baremetal.proxmox.step: {name: ceph_end.metadata_server_removal}
  throttle: 1

- name: Remove managers
  baremetal.proxmox.step: {name: ceph_end.manager_removal}
  throttle: 1

# One include per host, so that a loss of quorum stops the run
- name: Remove monitors one at a time
  ansible.builtin.include_tasks: remove_monitor.yml
  loop: "{{ query('baremetal.proxmox.decided', 'ceph_end.old_monitors') }}"
  loop_control:
    loop_var: __pve_turn
