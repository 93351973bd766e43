---
- name: Show the packages to install
  ansible.builtin.debug:
    msg: "would install {{ __pve_network_missing | join(', ') }}"
  changed_when: true
  when: ansible_check_mode

# A node from the ISO has the enterprise repositories until the role pve_host runs
- name: Finish interrupted installations and download the package lists
  baremetal.proxmox.packages:
    update: true
    subscribed: false
  when: not ansible_check_mode

# ifupdown2 replaces ifupdown. Their package scripts must not restart the network.
- name: Install ifupdown2 and related packages
  ansible.builtin.apt:
    name: "{{ __pve_network_missing | difference(['openvswitch-switch']) }}"
    policy_rc_d: 101
    lock_timeout: 300
  when: not ansible_check_mode and __pve_network_missing | difference(['openvswitch-switch']) | length > 0

- name: Install and start Open vSwitch
  ansible.builtin.apt:
    name: openvswitch-switch
    lock_timeout: 300
  when: not ansible_check_mode and 'openvswitch-switch' in __pve_network_missing

- name: Compare again, including the checks of ifupdown2
  ansible.builtin.include_tasks: compare.yml
  when: not ansible_check_mode
