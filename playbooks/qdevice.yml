---
# Manages the QDevice.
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
      when: not lookup('baremetal.proxmox.due', 'qdevice', 'before_qdevice', 'after_qdevice')

    - name: Validate the inventory
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: phase
      when: __pve_site is undefined

    - name: Leave out hosts that have not joined the cluster
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: members
      when: lookup('baremetal.proxmox.due', 'members.unknown')

    - name: Run the hooks before the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'before_qdevice.tasks') }}"
      loop_control: {loop_var: __pve_hook}

    - name: Manage the QDevice
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_cluster
        tasks_from: qdevice
      when: lookup('baremetal.proxmox.due', 'qdevice.server')

    - name: Run the hooks after the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'after_qdevice.tasks') }}"
      loop_control: {loop_var: __pve_hook}

    - name: Record the end of the run
      baremetal.proxmox.history_record:
      run_once: true
      when: __pve_site is undefined
