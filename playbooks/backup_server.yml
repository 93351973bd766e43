---
- name: Install and configure Proxmox Backup Server
  # Avoids a warning if the inventory has no backup server
  hosts: "{{ pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [backup_server]
  tasks:
    - name: Skip the phase if it has nothing to do
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'backup_server.due', 'before_backup_server', 'after_backup_server')

    - name: Skip a server whose guest check mode has not created
      ansible.builtin.meta: end_host
      when: lookup('baremetal.proxmox.due', 'machines.left_out')

    - name: Validate the inventory
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: phase
      when: __pve_site is undefined

    - name: Run the hooks before the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'before_backup_server.tasks') }}"
      loop_control: {loop_var: __pve_hook}

    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pbs_server
        rolespec_validate: false

    - name: Run the hooks after the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'after_backup_server.tasks') }}"
      loop_control: {loop_var: __pve_hook}

- name: Record the run
  ansible.builtin.import_playbook: record.yml
