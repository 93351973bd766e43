---
- name: Gather host and Ceph information
  baremetal.proxmox.step: {name: ceph.read}
  register: __pve_read

- name: Gather host and Ceph information outside --limit
  baremetal.proxmox.step: {name: ceph.others, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'ceph.others') }}"
  delegate_to: "{{ item }}"
  register: __pve_others
  ignore_unreachable: true
  # Otherwise, an offline member would end the run without an error message
  any_errors_fatal: false
