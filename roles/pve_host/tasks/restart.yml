---
- name: Finish the reboot of an interrupted run
  baremetal.proxmox.step: {name: reboot.interrupted}

- name: Gather kernel information
  baremetal.proxmox.step: {name: reboot.kernels}
  register: __pve_reboot_kernels

- name: Check whether the node can reboot
  baremetal.proxmox.step: {name: reboot.check}

- name: Pin the names of the NICs, and check the shim for Secure Boot
  baremetal.proxmox.step: {name: reboot.prepare}

- name: Reboot standalone nodes
  ansible.builtin.include_tasks: reboot.yml
  when: lookup('baremetal.proxmox.due', 'reboot.node') and not lookup('baremetal.proxmox.due', 'reboot.member')

# One include per host, so that a node that does not come back stops the run
- name: Reboot cluster members one at a time
  ansible.builtin.include_tasks: reboot.yml
  loop: "{{ ansible_play_hosts }}"
  loop_control:
    loop_var: __pve_turn
  when: >-
    inventory_hostname == __pve_turn
    and lookup('baremetal.proxmox.due', 'reboot.node') and lookup('baremetal.proxmox.due', 'reboot.member')

- name: Gather the running kernel
  baremetal.proxmox.step: {name: reboot.kernels}
  register: __pve_reboot_kernels

- name: Check that the Proxmox kernel is running
  baremetal.proxmox.step: {name: reboot.booted}

- name: Remove the Debian kernel
  baremetal.proxmox.step: {name: reboot.debian_kernel}

- name: Mark the kernel as replaced
  baremetal.proxmox.step: {name: reboot.kernel_mark}

- name: Check the active settings
  baremetal.proxmox.step: {name: reboot.settings}
  register: __pve_reboot_settings

- name: Check that the reboot applied all settings
  baremetal.proxmox.step: {name: reboot.applied}
