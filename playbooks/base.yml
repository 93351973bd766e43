---
- name: Configure the APT proxy and CA certificates
  # Avoids a warning if the inventory has no backup server
  hosts: >-
    {{ (query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve' if 'pve' in groups else 'all:!all'))
        + query('ansible.builtin.inventory_hostnames', pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all')))
       | unique | join(',') or 'all:!all' }}
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [base]
  tasks:
    - name: Skip the phase if it has nothing to do
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'base', 'before_base', 'after_base')

    - name: Skip a backup server that is skipped, or whose guest is still missing
      ansible.builtin.meta: end_host
      when: lookup('baremetal.proxmox.due', 'machines.missing')

    - name: Validate the inventory
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: phase
      when: __pve_site is undefined

    - name: Run the hooks before the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'before_base.tasks') }}"
      loop_control: {loop_var: __pve_hook}

    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_base
        rolespec_validate: false

    - name: Run the hooks after the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'after_base.tasks') }}"
      loop_control: {loop_var: __pve_hook}

    - name: Record the end of the run
      baremetal.proxmox.history_record:
      delegate_to: "{{ lookup('baremetal.proxmox.decided', 'members.speaker') }}"
      run_once: true
      when: __pve_site is undefined
