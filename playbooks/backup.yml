---
- name: Configure backups
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [backup]
  tasks:
    - name: Validate the inventory
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: phase
      when: __pve_site is undefined

    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_backup
        rolespec_validate: false
