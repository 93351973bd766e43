---
# What is configured through the API of the cluster, in one call: the phases mapping, storage, guest, access, datacenter, sdn,
# firewall and backup. The playbook of each phase does the same for that phase alone.
- name: Configure the resources of the cluster
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  vars_files:
    - ../roles/pve_mapping/vars/main.yml
    - ../roles/pve_storage/vars/main.yml
    - ../roles/pve_guest/vars/main.yml
    - ../roles/pve_access/vars/main.yml
    - ../roles/pve_datacenter/vars/main.yml
    - ../roles/pve_sdn/vars/main.yml
    - ../roles/pve_firewall/vars/main.yml
    - ../roles/pve_backup/vars/main.yml
  vars:
    # The whole group, regardless of --limit
    pve_access_members: "{{ query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) }}"
    __pve_resources:
      mapping: "{{ __pve_mapping_resources }}"
      storage: "{{ __pve_storage_resources }}"
      guest: "{{ __pve_guest_resources }}"
      access: "{{ __pve_access_resources }}"
      datacenter: "{{ __pve_datacenter_resources }}"
      sdn: "{{ __pve_sdn_resources }}"
      firewall: "{{ __pve_firewall_resources }}"
      backup: "{{ __pve_backup_resources }}"
    __pve_resources_node:
      datacenter: "{{ __pve_datacenter_node }}"
      firewall: "{{ __pve_firewall_node }}"
    __pve_resources_phases: >-
      {{ query('ansible.builtin.varnames', '^__pve_phase_') | map('replace', '__pve_phase_', '') | list }}
  tasks:
    - name: Skip the phase if compare.yml found nothing to do in it
      ansible.builtin.meta: end_play
      when: "'resources' in __pve_settled | default([]) and 'node_options' in __pve_settled"
      tags: [always]

    # One task cannot have a tag for each phase: --skip-tags with one of them would skip the others, too
    - name: Select the mapping phase
      ansible.builtin.set_fact:
        __pve_phase_mapping: true
      tags: [mapping]

    - name: Select the storage phase
      ansible.builtin.set_fact:
        __pve_phase_storage: true
      tags: [storage]

    - name: Select the guest phase
      ansible.builtin.set_fact:
        __pve_phase_guest: true
      tags: [guest]

    - name: Select the access phase
      ansible.builtin.set_fact:
        __pve_phase_access: true
      tags: [access]

    - name: Select the datacenter phase
      ansible.builtin.set_fact:
        __pve_phase_datacenter: true
      tags: [datacenter]

    - name: Select the SDN phase
      ansible.builtin.set_fact:
        __pve_phase_sdn: true
      tags: [sdn]

    - name: Select the firewall phase
      ansible.builtin.set_fact:
        __pve_phase_firewall: true
      tags: [firewall]

    - name: Select the backup phase
      ansible.builtin.set_fact:
        __pve_phase_backup: true
      tags: [backup]

    - name: Use the disks of each node
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_storage
        tasks_from: disks
        apply: {tags: [storage]}
      when: pve_storage_local | default([]) | length > 0
      tags: [storage]

    - name: Connect the cluster to its backup servers
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_backup
        tasks_from: storages
        apply: {tags: [backup]}
      when: pve_backup_storages | default([]) | length > 0
      tags: [backup]

    - name: Reserve addresses in NetBox
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_guest
        tasks_from: reserve
        apply: {tags: [guest]}
      when: pve_guest_netbox is defined
      tags: [guest]

    - name: Configure storages, users, networks and other resources
      baremetal.proxmox.resources:
        config: "{{ __pve_resources_phases | map('extract', __pve_resources) | combine }}"
      delegate_to: "{{ __pve_access_keeper if 'access' in __pve_resources_phases else inventory_hostname }}"
      run_once: true
      register: pve_access_result
      no_log: "{{ 'access' in __pve_resources_phases and __pve_access_hidden }}"
      when: __pve_resources_phases | length > 0
      tags: [always]

    - name: Set deprecated results
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_access
        tasks_from: deprecated
        apply: {tags: [access]}
      tags: [access]

    - name: Release the addresses of removed guests
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_guest
        tasks_from: release
        apply: {tags: [guest]}
      when: __pve_guest_reserved.unused | default([]) | length > 0
      tags: [guest]

    - name: Configure the options and firewall of each node
      baremetal.proxmox.resources:
        config: >-
          {{ __pve_resources_phases | select('in', __pve_resources_node) | map('extract', __pve_resources_node) | combine }}
      when: >-
        ('datacenter' in __pve_resources_phases and pve_datacenter_node_options is defined)
        or ('firewall' in __pve_resources_phases and (pve_firewall_node_rules is defined or pve_firewall_node_options is defined))
      tags: [always]

    - name: Complete the firewall
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_firewall
        tasks_from: finish
        apply: {tags: [firewall]}
      when: pve_firewall_options is defined or __pve_firewall_how.state == 'overridden'
      tags: [firewall]
