---
# After the backup servers, because one of them often has this vote
- name: Manage the QDevice of the cluster
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [qdevice]
  vars:
    # The whole group, regardless of --limit
    pve_cluster_members: "{{ query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) }}"
  tasks:
    - name: Skip the phase if it has nothing to do
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'qdevice')

    - name: Validate the inventory
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: phase
      when: __pve_site is undefined

    - name: Manage the QDevice
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_cluster
        tasks_from: qdevice
      when: lookup('baremetal.proxmox.due', 'qdevice.server')
