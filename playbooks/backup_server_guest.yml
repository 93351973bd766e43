---
# Creates the guests that are backup servers, with their storages and images, and waits until SSH reaches them.
- name: Create the guests that are backup servers
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [backup_server]
  vars: {__pve_server_guests: true}
  tasks:
    - name: Skip the phase if it has nothing to do
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'server_guest.wanted')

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

    - name: Check that the run may create guests
      baremetal.proxmox.step: {name: server_guest.check}
      run_once: true

    - name: Set up storage on the disks of each node
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_storage
        tasks_from: disks
      when: lookup('baremetal.proxmox.due', 'storage.logins', 'storage.survey', 'storage.datasets')
      vars: {__pve_background: true}

    - name: Set up storage on the SAN LUNs
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_storage
        tasks_from: shared
      when: lookup('baremetal.proxmox.due', 'storage.shared')
      vars: {__pve_background: true}

    - name: Create the guests
      baremetal.proxmox.step: {name: server_guest.create}
      run_once: true

    - name: Read their host keys
      baremetal.proxmox.step: {name: server_guest.keys}
      register: __pve_server_guest_keys

    - name: Trust these keys
      baremetal.proxmox.step: {name: server_guest.trust}
      delegate_to: localhost
      become: false
      run_once: true

    - name: Wait for SSH
      baremetal.proxmox.step: {name: server_guest.port}
      run_once: true

- name: Record the run
  ansible.builtin.import_playbook: record.yml
