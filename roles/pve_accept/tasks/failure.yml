---
# A stage reports what has failed, and the others go on
- name: Create a scratch pool to write to
  baremetal.proxmox.step: {name: accept.probe_pool}
  register: __pve_accept_probe_pool
  failed_when: false

- name: Answer frames where there is no address to ping
  baremetal.proxmox.step: {name: accept.answer}
  register: __pve_accept_answer
  failed_when: false

- name: Start the timers that arm HA after a kill
  baremetal.proxmox.step: {name: accept.timer}
  register: __pve_accept_timer
  failed_when: false

- name: Test the links of one node after another
  ansible.builtin.include_tasks: links.yml
  loop: "{{ query('baremetal.proxmox.decided', 'accept.linked') }}"
  loop_control:
    loop_var: __pve_accept_node
  when: __pve_accept_node == inventory_hostname

- name: Arm HA again
  baremetal.proxmox.step: {name: accept.arm}
  register: __pve_accept_arm
  failed_when: false

- name: Add a canary to HA
  baremetal.proxmox.step: {name: accept.ha_canary, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'accept.ha_canary') }}"
  register: __pve_accept_ha_canary
  failed_when: false

- name: Check that the cluster can spare the node
  baremetal.proxmox.step: {name: accept.reset_gate}
  register: __pve_accept_reset_gate
  failed_when: false

- name: Begin to watch the node
  baremetal.proxmox.step: {name: accept.watch}
  register: __pve_accept_watch
  failed_when: false

- name: Reset the node
  baremetal.proxmox.step: {name: accept.reset}
  register: __pve_accept_reset
  failed_when: false

- name: Reset the node through its BMC
  baremetal.proxmox.step: {name: accept.bmc}
  register: __pve_accept_bmc
  delegate_to: localhost
  become: false
  failed_when: false

- name: Wait until the node, Ceph and the canary are back
  baremetal.proxmox.step: {name: accept.watched}
  register: __pve_accept_watched
  failed_when: false

- name: Wait for SSH
  baremetal.proxmox.step: {name: accept.booted}
  register: __pve_accept_booted
  failed_when: false

- name: Wait until the cluster is whole again
  baremetal.proxmox.step: {name: accept.reset_leave}
  register: __pve_accept_reset_leave
  failed_when: false
