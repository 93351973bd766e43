---
- name: Configure alerts and health monitoring
  # Avoids a warning if the inventory has no backup server
  hosts: >-
    {{ (query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve' if 'pve' in groups else 'all:!all'))
        + query('ansible.builtin.inventory_hostnames', pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all')))
       | unique | join(',') or 'all:!all' }}
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [alerts]
  tasks:
    - name: Skip the phase if it has nothing to do
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'alerts', 'before_alerts', 'after_alerts')

    - name: Skip a backup server that this run has not set up
      ansible.builtin.meta: end_host
      when: lookup('baremetal.proxmox.due', 'machines.left_out')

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
      loop: "{{ query('baremetal.proxmox.decided', 'before_alerts.tasks') }}"
      loop_control: {loop_var: __pve_hook}

    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_alerts
        rolespec_validate: false

    - name: Run the hooks after the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'after_alerts.tasks') }}"
      loop_control: {loop_var: __pve_hook}

    - name: Record the end of the run
      baremetal.proxmox.history_record:
      run_once: true
      when: __pve_site is undefined
