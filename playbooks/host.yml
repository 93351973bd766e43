---
- name: Install and configure Proxmox VE
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [host]
  tasks:
    - name: Skip the phase if it has nothing to do
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'host', 'reboot', 'before_host', 'after_host')

    - name: Validate the inventory
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: phase
      when: __pve_site is undefined

    - name: Run the hooks before the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'before_host.tasks') }}"
      loop_control: {loop_var: __pve_hook}

    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_host
        rolespec_validate: false

    - name: Run the hooks after the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'after_host.tasks') }}"
      loop_control: {loop_var: __pve_hook}

    # Continues in the background while the cluster is created. The Ceph phase waits for it.
    - name: Start installing Ceph
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_ceph
        tasks_from: packages
      when: lookup('baremetal.proxmox.due', 'ceph.ahead')
      vars: {__pve_background: true}

    - name: Record the end of the run
      baremetal.proxmox.history_record:
      delegate_to: "{{ lookup('baremetal.proxmox.decided', 'members.speaker') }}"
      run_once: true
      when: __pve_site is undefined
