---
- name: Wait until the cluster can spare the node, and disarm HA
  baremetal.proxmox.cluster_gate:
    state: entered
    step: network
    # With time for the rollback
    timeout: "{{ pve_network_confirm_timeout | int + 120 }}"
    accept: "{{ pve_ceph_health_accept | default([]) }}"
    patience: "{{ pve_ceph_health_timeout | default(omit) }}"
    force: "{{ not pve_network_wait_for_cluster | baremetal.proxmox.switch('pve_network_wait_for_cluster') }}"

- name: Change the network
  ansible.builtin.include_tasks: change.yml

- name: Wait for quorum, the corosync links and Ceph
  baremetal.proxmox.cluster_gate:
    state: left
    accept: "{{ pve_ceph_health_accept | default([]) }}"
    patience: "{{ pve_ceph_health_timeout | default(omit) }}"
    force: "{{ not pve_network_wait_for_cluster | baremetal.proxmox.switch('pve_network_wait_for_cluster') }}"
