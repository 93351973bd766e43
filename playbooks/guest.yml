---
- name: Configure guests
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [guest]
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
      vars: {__pve_phases: [guest]}

    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_guest
        rolespec_validate: false

    - name: Run the hooks after the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'after_resources.tasks') }}"
      loop_control: {loop_var: __pve_hook}
      vars: {__pve_phases: [guest]}

- name: Systems of the guests
  ansible.builtin.import_playbook: guest_system.yml
  vars: {pve_history_end: false}

- name: Templates with packages, and their clones
  ansible.builtin.import_playbook: guest_template.yml
  vars: {pve_history_end: false}

- name: Record the run
  ansible.builtin.import_playbook: record.yml
