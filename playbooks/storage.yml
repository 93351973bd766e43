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

    - name: Run the phase
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_storage
        rolespec_validate: false
