---
- name: Create the cluster and join the nodes
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [cluster]
  vars:
    # The whole group, regardless of --limit
    pve_cluster_members: "{{ query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) }}"
  tasks:
    - name: Skip the phase if it has nothing to do
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'cluster', 'before_cluster', 'after_cluster')

    - name: Validate the inventory
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: phase
      when: __pve_site is undefined

    - name: Run the hooks before the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'before_cluster.tasks') }}"
      loop_control: {loop_var: __pve_hook}

    - name: Check the ZFS pools of a reinstalled node
      baremetal.proxmox.step: {name: preflight.pools}
      check_mode: true
      changed_when: false
      diff: false

    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_cluster
        rolespec_validate: false

    - name: Run the hooks after the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'after_cluster.tasks') }}"
      loop_control: {loop_var: __pve_hook}

    - name: Record the end of the run
      baremetal.proxmox.history_record:
      delegate_to: "{{ lookup('baremetal.proxmox.decided', 'members.speaker') }}"
      run_once: true
      when: __pve_site is undefined
