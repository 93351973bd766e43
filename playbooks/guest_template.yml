---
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
      when: not lookup('baremetal.proxmox.due', 'templates')

    - name: Validate the inventory
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: phase
      when: __pve_site is undefined

    - name: Check which templates are already converted
      baremetal.proxmox.step: {name: templates.converted}
      run_once: true
      register: __pve_guest_gathered

    - name: Finish templates and clones
      baremetal.proxmox.step: {name: templates.finish}
      run_once: true
