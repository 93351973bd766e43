---
- name: Hold the cluster until the test removes a file
  hosts: pve2
  gather_facts: false
  tasks:
    - name: Lock the cluster
      baremetal.proxmox.cluster_gate: {state: locked, reason: first}

    - name: Wait for the test
      ansible.builtin.wait_for: {path: /run/first-run, state: absent, timeout: 120}

    - name: Unlock the cluster
      baremetal.proxmox.cluster_gate: {state: unlocked, reason: first}
