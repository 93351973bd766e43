---
# Runs the phases mapping, storage, guest, access, datacenter, sdn, firewall and backup in one call, through the API of the
# cluster. The playbook of each phase does the same for that phase alone.
- name: Configure the resources of the cluster
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  vars:
    # The whole group, regardless of --limit
    pve_access_members: "{{ query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) }}"
    __pve_phases: []
    # For the output, in place of a tag
    __pve_title: resources
  tasks:
    - name: Skip the phase if it has nothing to do
      ansible.builtin.meta: end_play
      when: >-
        not lookup('baremetal.proxmox.due', 'storage', 'backup', 'reservation', 'id_ranges', 'sdn', 'resources',
                   'release', 'node_options', 'firewall', 'file_backup', 'before_resources', 'after_resources')
      tags: [always]

    - name: Validate the inventory
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: phase
        apply: {tags: [always]}
      when: __pve_site is undefined
      tags: [always]

    # One task cannot have a tag for each phase: --skip-tags with one of them would skip the others, too
    - name: Select the phase mapping
      ansible.builtin.set_fact:
        __pve_phases: "{{ __pve_phases + ['mapping'] }}"
      run_once: true
      tags: [mapping]

    - name: Select the phase storage
      ansible.builtin.set_fact:
        __pve_phases: "{{ __pve_phases + ['storage'] }}"
      run_once: true
      tags: [storage]

    - name: Select the phase guest
      ansible.builtin.set_fact:
        __pve_phases: "{{ __pve_phases + ['guest'] }}"
      run_once: true
      tags: [guest]

    - name: Select the phase access
      ansible.builtin.set_fact:
        __pve_phases: "{{ __pve_phases + ['access'] }}"
      run_once: true
      tags: [access]

    - name: Select the phase datacenter
      ansible.builtin.set_fact:
        __pve_phases: "{{ __pve_phases + ['datacenter'] }}"
      run_once: true
      tags: [datacenter]

    - name: Select the phase sdn
      ansible.builtin.set_fact:
        __pve_phases: "{{ __pve_phases + ['sdn'] }}"
      run_once: true
      tags: [sdn]

    - name: Select the phase firewall
      ansible.builtin.set_fact:
        __pve_phases: "{{ __pve_phases + ['firewall'] }}"
      run_once: true
      tags: [firewall]

    - name: Select the phase backup
      ansible.builtin.set_fact:
        __pve_phases: "{{ __pve_phases + ['backup'] }}"
      run_once: true
      tags: [backup]

    - name: Leave out hosts that have not joined the cluster
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: members
        apply: {tags: [always]}
      when: __pve_phases | length > 0 and lookup('baremetal.proxmox.due', 'members.unknown')
      tags: [always]

    - name: Run the hooks before the phase
      ansible.builtin.include_tasks:
        file: "{{ __pve_hook.file }}"
        apply: {tags: [always]}
      loop: "{{ query('baremetal.proxmox.decided', 'before_resources.tasks') }}"
      loop_control: {loop_var: __pve_hook}
      tags: [always]

    - name: Set up storage on the disks of each node
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_storage
        tasks_from: disks
        apply: {tags: [storage]}
      when:
        - lookup('baremetal.proxmox.due', 'storage')
        - lookup('baremetal.proxmox.due', 'storage.logins', 'storage.survey', 'storage.datasets')
      tags: [storage]

    - name: Set up storage on the SAN LUNs
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_storage
        tasks_from: shared
        apply: {tags: [storage]}
      when: lookup('baremetal.proxmox.due', 'storage.shared')
      tags: [storage]

    - name: Connect the cluster to its backup servers
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_backup
        tasks_from: storages
        apply: {tags: [backup]}
      when: lookup('baremetal.proxmox.due', 'backup') and lookup('baremetal.proxmox.due', 'backup.servers')
      tags: [backup]

    - name: Reserve addresses in NetBox
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_guest
        tasks_from: reserve
        apply: {tags: [guest]}
      when: lookup('baremetal.proxmox.due', 'reservation.reserve')
      tags: [guest]

    - name: Grant the ID ranges that containers map
      baremetal.proxmox.step: {name: id_ranges.grant}
      tags: [guest]

    - name: Prepare the nodes for SDN
      baremetal.proxmox.step: {name: sdn.prepare}
      # A later run applies SDN to a node that is down
      ignore_unreachable: true
      any_errors_fatal: false
      register: __pve_sdn_prepare
      tags: [sdn]

    - name: Configure storages, users, networks and other resources
      baremetal.proxmox.step: {name: resources.cluster, only: "{{ __pve_phases }}"}
      delegate_to: >-
        {{ lookup('baremetal.proxmox.decided', 'resources.keeper') if 'access' in __pve_phases else inventory_hostname }}
      run_once: true
      register: pve_access_result
      tags: [always]

    - name: Test new and changed notification targets
      baremetal.proxmox.step: {name: target_tests.cluster}
      run_once: true
      tags: [datacenter]

    - name: Release the addresses of removed guests
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_guest
        tasks_from: release
        apply: {tags: [guest]}
      when: lookup('baremetal.proxmox.due', 'release.remaining')
      tags: [guest]

    - name: Remove absent datasets and iSCSI logins
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_storage
        tasks_from: removals
        apply: {tags: [storage]}
      when: lookup('baremetal.proxmox.due', 'storage.absent_datasets', 'storage.absent_logins')
      tags: [storage]

    - name: Configure the options and firewall of each node
      baremetal.proxmox.step: {name: node_options.node, only: "{{ __pve_phases }}"}
      tags: [always]

    - name: Complete the firewall
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_firewall
        tasks_from: finish
        apply: {tags: [firewall]}
      when: lookup('baremetal.proxmox.due', 'firewall.unlisted', 'firewall.options')
      tags: [firewall]

    - name: Schedule file backups
      baremetal.proxmox.step: {name: file_backup.jobs}
      when: __pve_before_guests is undefined and lookup('baremetal.proxmox.due', 'file_backup')
      tags: [backup]

    - name: Remove outdated NAT rules and check SDN on the nodes
      baremetal.proxmox.step: {name: sdn.finish}
      tags: [sdn]

    - name: Run the hooks after the phase
      ansible.builtin.include_tasks:
        file: "{{ __pve_hook.file }}"
        apply: {tags: [always]}
      loop: "{{ query('baremetal.proxmox.decided', 'after_resources.tasks') }}"
      loop_control: {loop_var: __pve_hook}
      tags: [always]

    - name: Record the end of the run
      baremetal.proxmox.history_record:
      run_once: true
      when: __pve_site is undefined
      tags: [always]
