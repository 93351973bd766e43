---
- name: Compare the network with the inventory
  baremetal.proxmox.step: {name: network.survey}
  check_mode: true
  register: __pve_network_plan

- name: Gather host and cluster information
  baremetal.proxmox.step: {name: network.read}
  register: __pve_read

- name: Check that no host belongs to another cluster
  baremetal.proxmox.step: {name: network.check}

- name: Install network packages
  ansible.builtin.include_tasks: install.yml
  when: lookup('baremetal.proxmox.due', 'network.packages')

- name: Move the node off an address that it is about to lose
  baremetal.proxmox.step: {name: network.address}
  throttle: 1

- name: Change the network under the cluster lock
  block:
    - name: Lock the cluster
      baremetal.proxmox.step: {name: network.lock}

    - name: Change standalone hosts in parallel
      ansible.builtin.include_tasks: change.yml
      when: lookup('baremetal.proxmox.due', 'network.alone')

    # One include per host, so that a node that fails stops the run
    - name: Change cluster members one at a time
      ansible.builtin.include_tasks:
        file: member.yml
        # Not on the include itself: the hosts would take turns in the order of their answers, and the pings rely on this one
        apply:
          when: inventory_hostname == __pve_turn
      loop: "{{ ansible_play_hosts }}"
      loop_control:
        loop_var: __pve_turn
      when: lookup('baremetal.proxmox.due', 'network.in_turn')
  always:
    - name: Arm HA and unlock the cluster
      baremetal.proxmox.step: {name: network.unlock}

- name: Move the node to its new address
  baremetal.proxmox.step: {name: network.late_address}
  throttle: 1
