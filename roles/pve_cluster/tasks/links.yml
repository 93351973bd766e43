---
- name: Compare the corosync links with the inventory
  baremetal.proxmox.cluster_links:
    nodes: "{{ __pve_cluster_planned.links }}"
    variable: pve_cluster_links
  check_mode: true
  diff: "{{ ansible_check_mode }}"
  register: __pve_cluster_link_plan
  changed_when: ansible_check_mode and __pve_cluster_link_plan.changes | default([]) | length > 0

- name: Change the links while this run holds the cluster
  block:
    - name: Change the links with HA disarmed
      when: __pve_cluster_link_plan.changes | length > 0 and not ansible_check_mode
      block:
        - name: Lock the cluster
          baremetal.proxmox.cluster_gate:
            state: locked
            reason: change of the corosync links

        # No node leaves, and a dead link must not block its replacement. cluster_links checks members and links at each step.
        - name: Disarm HA
          baremetal.proxmox.cluster_gate:
            state: entered
            step: network
            force: true

        - name: Change the corosync links
          baremetal.proxmox.cluster_links:
            nodes: "{{ __pve_cluster_planned.links }}"
            variable: pve_cluster_links

        - name: End the step
          baremetal.proxmox.cluster_gate:
            state: left
            force: true
  always:
    - name: Arm HA and unlock the cluster
      baremetal.proxmox.cluster_gate:
        state: unlocked
        reason: change of the corosync links
