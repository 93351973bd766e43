---
# Reports the problems of all hosts before any host is changed
- name: Compare the network with the inventory
  ansible.builtin.include_tasks: compare.yml
  when: pve_network_interfaces | length > 0

- name: Install network packages
  ansible.builtin.include_tasks: install.yml
  when: __pve_network_missing | length > 0

# Of all hosts, because those that change check whether they can still reach the others
- name: Gather host and cluster information
  baremetal.proxmox.node_info:
    gather: [host, cluster]
  register: __pve_network_machine
  when: __pve_network_any_due

- name: Change the network while this run holds the cluster
  block:
    - name: Lock the cluster
      baremetal.proxmox.cluster_gate:
        state: locked
        reason: network change
      when: __pve_network_any_due and __pve_network_member

    - name: Change standalone hosts in parallel
      ansible.builtin.include_tasks: change.yml
      when: __pve_network_due and not __pve_network_member

    # One include per host, so that a node that fails stops the run
    - name: Change cluster members one at a time
      ansible.builtin.include_tasks:
        file: member.yml
        # Not on the include itself: the hosts would take turns in the order of their answers, and the pings rely on this one
        apply:
          when: inventory_hostname == __pve_network_turn
      loop: "{{ ansible_play_hosts }}"
      loop_control:
        loop_var: __pve_network_turn
      when: __pve_network_due and __pve_network_member
  always:
    # Also without a change, because a killed run may have left HA disarmed
    - name: Arm HA and unlock the cluster
      baremetal.proxmox.cluster_gate:
        state: unlocked
        reason: network change
        force: "{{ not pve_network_wait_for_cluster | baremetal.proxmox.switch('pve_network_wait_for_cluster') }}"
