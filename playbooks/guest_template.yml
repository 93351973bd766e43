---
# Converts the templates with packages, and creates their clones.
# A conversion cannot be undone, so it requires that guest_system.yml has installed the packages in this run
- name: Convert the templates with packages, and create their clones
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [guest]
  tasks:
    - name: Skip the phase if it has nothing to do
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'templates', 'after_guest_system')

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

    - name: Check which templates are already converted
      baremetal.proxmox.step: {name: templates.converted}
      run_once: true
      register: __pve_guest_gathered

    - name: Finish templates and clones
      baremetal.proxmox.step: {name: templates.finish}
      run_once: true

    - name: Run the hooks after the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'after_guest_system.tasks') }}"
      loop_control: {loop_var: __pve_hook}

- name: Record the run
  ansible.builtin.import_playbook: record.yml
