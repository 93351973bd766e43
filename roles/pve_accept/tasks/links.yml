---
# A stage reports what has failed, and the others go on
- name: Start the timer again if it has expired during a pause
  baremetal.proxmox.step: {name: accept.timer}
  register: __pve_accept_timer
  failed_when: false

- name: Check that the cluster can spare a link of the node
  baremetal.proxmox.step: {name: accept.enter}
  register: __pve_accept_enter
  failed_when: false

- name: Take one link after another down
  baremetal.proxmox.step: {name: accept.link, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'accept.link') }}"
  register: __pve_accept_link
  failed_when: false

- name: Wait until the cluster has all links back
  baremetal.proxmox.step: {name: accept.leave}
  register: __pve_accept_leave
  failed_when: false
