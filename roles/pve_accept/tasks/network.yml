---
# A stage reports what has failed, and the others go on
- name: Start the receivers
  baremetal.proxmox.step: {name: accept.receive, item: "{{ __pve_accept_network }}"}
  register: __pve_accept_receive
  failed_when: false

- name: "Fill the network {{ __pve_accept_network }}"
  baremetal.proxmox.step: {name: accept.load, item: "{{ __pve_accept_network }}"}
  register: __pve_accept_load
  failed_when: false

- name: Keep the results
  baremetal.proxmox.step: {name: accept.kept}
  register: __pve_accept_kept
