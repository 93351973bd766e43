---
# The verdict reports what is left
- name: Undo faults, and end the processes of the tests
  baremetal.proxmox.step: {name: accept.clear_node}
  register: __pve_accept_clear_node
  failed_when: false

- name: Remove the canary and the scratch pool
  baremetal.proxmox.step: {name: accept.clear_cluster, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'accept.clear_cluster') }}"
  register: __pve_accept_clear_cluster
  failed_when: false
