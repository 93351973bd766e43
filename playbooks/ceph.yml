---
- name: Deploy Ceph
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [ceph]
  vars:
    # The whole group, regardless of --limit
    pve_ceph_members: "{{ query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) }}"
  tasks:
    - name: Skip the phase if it has nothing to do
      ansible.builtin.meta: end_play
      when: >-
        __pve_site is defined
        and not lookup('baremetal.proxmox.due', 'ceph', 'gateways', 'ceph_end', 'ceph_external', 'before_ceph', 'after_ceph')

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
      loop: "{{ query('baremetal.proxmox.decided', 'before_ceph.tasks') }}"
      loop_control: {loop_var: __pve_hook}

    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_ceph
        rolespec_validate: false

    - name: Run the hooks after the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'after_ceph.tasks') }}"
      loop_control: {loop_var: __pve_hook}

    - name: Record the end of the run
      baremetal.proxmox.history_record:
      run_once: true
      when: __pve_site is undefined
