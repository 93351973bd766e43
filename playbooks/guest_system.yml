---
# Sets up packages and shared addresses inside the guests. Without such guests, nothing is executed remotely.
- name: Read the host keys of the guests
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [guest]
  tasks:
    - name: Skip the phase if the comparison has read the keys
      ansible.builtin.meta: end_play
      when: __pve_site is defined and not lookup('baremetal.proxmox.due', 'guests.outdated', 'before_guest_system')

    - name: Validate the inventory
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: inventory
      when: __pve_site is undefined

    - name: Leave out hosts that have not joined the cluster
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: members
      when:
        - lookup('baremetal.proxmox.due', 'guests.keys', 'before_guest_system')
        - lookup('baremetal.proxmox.due', 'members.unknown')

    - name: Run the hooks before the phase
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'before_guest_system.tasks') }}"
      loop_control: {loop_var: __pve_hook}

    - name: Read the host keys of the running guests
      baremetal.proxmox.step: {name: guests.keys}
      register: __pve_guest_found

    - name: Check that the nodes have answered
      baremetal.proxmox.step: {name: guests.answered}
      run_once: true

- name: Find the guests with packages and shared addresses
  hosts: "{{ pve_hosts | default('pve') }}"
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [guest]
  tasks:
    - name: Continue without the hosts that have not joined
      ansible.builtin.meta: end_host
      when: lookup('baremetal.proxmox.due', 'members.leaves')

    - name: Add the running guests as hosts
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_guest
        tasks_from: hosts

    - name: Create the accounts of guests on the backup servers
      baremetal.proxmox.step: {name: file_accounts.accounts, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'file_accounts.accounts') }}"
      delegate_to: "{{ item }}"
      become: true
      run_once: true

- name: Configure the operating systems of the guests
  hosts: "{{ 'guest_system' if 'guest_system' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: [guest]
  tasks:
    - name: Run the phase
      ansible.builtin.import_role:
        name: baremetal.proxmox.guest_system
        rolespec_validate: false

- name: Record the run
  ansible.builtin.import_playbook: record.yml
