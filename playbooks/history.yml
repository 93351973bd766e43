---
# Prints who has changed what. See docs/history.md.
- name: History
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: [history]
  tasks:
    - name: Show the history
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_history
        rolespec_validate: false
