---
# A stage reports what has failed, and the others go on
- name: Listen on all NICs
  baremetal.proxmox.step: {name: accept.listen}
  register: __pve_accept_listen
  failed_when: false

- name: Send frames in each network and VLAN
  baremetal.proxmox.step: {name: accept.send}
  register: __pve_accept_send
  failed_when: false

- name: Collect the frames and the names of the switch ports
  baremetal.proxmox.step: {name: accept.collect}
  register: __pve_accept_collect
  failed_when: false
