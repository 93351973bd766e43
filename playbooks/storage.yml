---
- name: Configure storages
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [storage]
  tasks:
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
      loop: "{{ query('baremetal.proxmox.decided', 'before_resources.tasks') }}"
      loop_control: {loop_var: __pve_hook}
      vars: {__pve_phases: [storage]}

    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_storage
        rolespec_validate: false

    - name: Run the hooks after the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'after_resources.tasks') }}"
      loop_control: {loop_var: __pve_hook}
      vars: {__pve_phases: [storage]}

    - name: Record the end of the run
      baremetal.proxmox.history_record:
      run_once: true
      when: __pve_site is undefined
