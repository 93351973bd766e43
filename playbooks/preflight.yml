---
- name: Check the hosts before changing them
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [preflight]
  vars:
    # The whole group, regardless of --limit
    pve_preflight_rack: "{{ query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) }}"
  tasks:
    - name: Skip the phase if the plan changes no more than settings of the hosts
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'compare.hosts_change', 'preflight.artifact')

    - name: Validate the inventory
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: inventory
      when: __pve_site is undefined

    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_preflight
        rolespec_validate: false

- name: Check the backup servers before changing them
  # Avoids a warning if the inventory has no backup server
  hosts: "{{ pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [preflight]
  tasks:
    - name: Skip the phase if the plan changes no more than settings of the hosts
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'compare.hosts_change')

    - name: Validate the inventory
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: inventory
      when: __pve_site is undefined

    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_preflight
        tasks_from: server
        rolespec_validate: false
      when: lookup('baremetal.proxmox.due', 'server_preflight.wanted')

    - name: Fail if there are unaccepted problems
      baremetal.proxmox.step: {name: server_preflight.refusal}
