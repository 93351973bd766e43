---
- name: Check that the cluster can spare the node
  baremetal.proxmox.cluster_gate:
    state: entered
    step: reboot
    accept: "{{ pve_ceph_health_accept | default([]) }}"
    patience: "{{ pve_ceph_health_timeout | default(omit) }}"
    timeout: "{{ pve_host_reboot_timeout }}"

# /etc/pve/local is writable only with quorum
- name: Reboot and wait for quorum
  ansible.builtin.reboot:
    reboot_timeout: "{{ pve_host_reboot_timeout }}"
    test_command: stat -c %A /etc/pve/local | grep -q '^.rw'

- name: Wait until the cluster has the node back
  baremetal.proxmox.cluster_gate:
    state: left
    accept: "{{ pve_ceph_health_accept | default([]) }}"
    patience: "{{ pve_ceph_health_timeout | default(omit) }}"
