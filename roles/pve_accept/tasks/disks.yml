---
# A stage reports what has failed, and the others go on
- name: Measure the latency of the disks
  baremetal.proxmox.step: {name: accept.latency}
  register: __pve_accept_latency
  failed_when: false

- name: Measure the latency of the OSDs
  baremetal.proxmox.step: {name: accept.osds}
  register: __pve_accept_osds
  failed_when: false

- name: Measure the throughput of a scratch pool
  baremetal.proxmox.step: {name: accept.pool}
  register: __pve_accept_pool
  failed_when: false

- name: Run the memory and disk burn-in
  baremetal.proxmox.step: {name: accept.burn, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'accept.burn') }}"
  register: __pve_accept_burn
  failed_when: false
