---
# Compares all hosts with the inventory in two remote executions, so that site.yml can skip its steps up to the first one that has
# something to do. Phases selected by a tag always run, and so do all phases with --limit.
- name: Compare the rack with the inventory
  # Each pattern on its own, because they may exclude hosts
  hosts: >-
    {{ (query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve' if 'pve' in groups else 'all:!all'))
        + query('ansible.builtin.inventory_hostnames', pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all')))
       | unique | join(',') or 'all:!all' }}
  become: true
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: [compare]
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
    pve_cluster_members: "{{ query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) }}"
    pve_ceph_members: "{{ pve_cluster_members }}"
    __pve_servers: >-
      {{ query('ansible.builtin.inventory_hostnames', pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all')) }}
    __pve_first: "{{ pve_cluster_members | first | default('') }}"
    # A host can be both
    __pve_node: "{{ inventory_hostname in pve_cluster_members }}"
    __pve_server: "{{ inventory_hostname in __pve_servers }}"
    __pve_all: "{{ ansible_play_hosts_all | map('extract', hostvars) }}"

    # What site.yml does, in its order
    __pve_steps: >-
      {{ (__pve_network_steps + __pve_host_steps + __pve_cluster_steps + __pve_ceph_steps if __pve_node else [])
         + (__pbs_server_steps if __pve_server else []) + (__pve_cluster_qdevice_steps if __pve_node else [])
         + (__pve_account_steps if __pve_first else []) + (__pve_disk_steps if __pve_node else [])
         + (__pve_resources_steps if inventory_hostname == __pve_first else [])
         + (__pve_node_options_steps + __pve_ha_steps if __pve_node else [])
         + (__pve_guest_steps if inventory_hostname == __pve_first else []) }}
    __pve_resources_steps:
      - step: resources
        problems: "{{ __pve_accounts.findings }}"
        unknown: >-
          {{ __pve_accounts.new | map('regex_replace', '^', 'connect the storage ')
             + __pve_accounts.save | map(attribute='path') | map('regex_replace', '^', 'save the encryption key ')
             + __pve_accounts.servers | difference(ansible_play_hosts_all) | map('regex_replace', '^', 'accounts on ') }}
        modules: {storage: {config: "{{ __pve_backup_definitions }}"}}
      - step: resources
        work: "{{ __pve_guest_address_work }}"
        modules: >-
          {{ __pve_mapping_resources | combine(__pve_storage_resources, __pve_guest_resources, __pve_access_resources,
             __pve_datacenter_resources, __pve_sdn_resources, __pve_firewall_all, __pve_backup_resources) }}
    __pve_disk_steps:
      - step: resources
        modules: "{{ {'node_storage': {'config': pve_storage_local}} if pve_storage_local | default([]) else {} }}"
    __pve_node_options_steps:
      - step: node_options
        modules: "{{ __pve_datacenter_node | combine(__pve_firewall_node) }}"
    __pve_guest_steps:
      - step: ha
        modules: "{{ __pve_ha_resources }}"
      - step: templates
        modules: "{{ __pve_guest_late }}"

    # Of the cluster's storages on backup servers. One that is active can log in, so its account needs no new secret.
    __pve_storages: "{{ hostvars[__pve_first].__pve_read.node.storage | rejectattr('error') }}"
    __pve_known: >-
      {{ dict(__pve_storages | map(attribute='storage')
         | zip(__pve_storages | map('combine', {'secret': 'works', 'defined': true}))) }}
    __pve_present: "{{ __pve_servers | intersect(ansible_play_hosts_all) }}"
    __pve_pins: >-
      {{ dict(__pve_present | zip(__pve_present | map('extract', hostvars)
           | map(attribute='__pve_read.node.api.backup_fingerprint'))) | dict2items(key_name='item', value_name='fingerprint') }}
    __pve_accounts: >-
      {{ __pve_backups | baremetal.proxmox.backup_plan(host=__pve_first, hostvars=hostvars,
         user=hostvars[__pve_first].pve_backup_user, known=__pve_known) }}
    __pve_backups: "{{ hostvars[__pve_first].pve_backup_storages }}"
    __pve_backup_definitions: >-
      {{ __pve_backups | baremetal.proxmox.backup_definitions(hostvars=hostvars, user=pve_backup_user, servers=__pve_pins,
         known=__pve_known, accounts=[]) if __pve_accounts.findings | length == 0 else [] }}
    __pve_account_steps:
      - step: resources
        modules: "{{ __pve_kept_accounts.servers[inventory_hostname] | default({}) }}"
    __pve_kept_accounts: >-
      {{ __pve_backups | baremetal.proxmox.backup_plan(host=__pve_first, hostvars=hostvars,
         user=hostvars[__pve_first].pve_backup_user,
         known=dict(__pve_backups | map(attribute='storage') | product([{'secret': 'works'}]))) }}

    __pve_order: [network, host, cluster, ceph, backup_server, qdevice, resources, node_options, fencing, ha, templates]
    __pve_by_step: "{{ dict(__pve_all | map(attribute='__pve_compared.planned') | flatten(levels=1) | groupby('step')) }}"
    __pve_changes: "{{ __pve_order | select('in', __pve_by_step) | map('extract', __pve_by_step) | flatten(levels=1) }}"
    # What only a step itself can compare makes that step run, but not those after it
    __pve_certain: "{{ __pve_changes | rejectattr('kind', 'eq', 'unknown') | map(attribute='step') }}"
    __pve_before: "{{ __pve_order[: __pve_order.index(__pve_certain | first)] if __pve_certain else __pve_order }}"
  tasks:
    - name: Skip the comparison with --limit
      ansible.builtin.meta: end_play
      when: ansible_limit is defined

    # If a host cannot be read, the phases say why, and install Python
    - name: Read the hosts
      block:
        - name: Read the host
          baremetal.proxmox.node_info:
            packages: >-
              {{ (__pve_host_packages + __pve_host_asked_packages + __pve_ceph_packages if __pve_node else [])
                 + (__pbs_server_wanted + __pbs_server_packages if __pve_server else []) }}
            services: >-
              {{ (__pve_host_services | union(__pve_verify_all_services) if __pve_node else [])
                 + (__pbs_server_services if __pve_server else []) }}
            python: "{{ __pve_host_python }}"
            # For playbooks/guest_system.yml
            guests: "{{ __pve_guest_items.hosts | map(attribute='vmid') if __pve_node else [] }}"
          register: __pve_read
          # root's SSH keys are in /etc/pve. If that hangs, so does the login.
          timeout: 180
          ignore_unreachable: true
          failed_when: false
      rescue:
        - name: Leave the comparison to the phases
          ansible.builtin.debug:
            msg: "{{ inventory_hostname }} did not answer in time"

    - name: Skip the comparison if a host is new or cannot be read
      ansible.builtin.meta: end_play
      when: >-
        __pve_all | map(attribute='__pve_read.node.hostname', default='') is not all
        or (not __pve_planning | default(false) and pve_cluster_members | map('extract', hostvars)
            | map(attribute='__pve_read.node.proxmox.installed') is not all)

    - name: Compare
      block:
        - name: Pass the answer to the roles
          ansible.builtin.set_fact:
            __pve_host: "{{ __pve_read }}"
            __pve_cluster_own: "{{ __pve_read }}"
            __pve_cluster_links: "{{ pve_cluster_links if __pve_node else [] }}"
            __pve_ceph_own: "{{ __pve_read }}"
            __pve_ha_host: "{{ __pve_read }}"
            __pve_verify: "{{ __pve_read }}"
            __pbs_server: "{{ __pve_read }}"
            # There are no hosts outside --limit
            __pve_cluster_others: {results: []}
            __pve_ceph_others: {results: []}

        - name: Look for free addresses in NetBox
          ansible.builtin.include_role:
            name: baremetal.proxmox.pve_guest
            tasks_from: reserve
            apply: {check_mode: true}
          vars: {__pve_comparing: true}
          when: pve_guest_netbox is defined and inventory_hostname == __pve_first

        - name: Compare the host with the inventory
          baremetal.proxmox.planned_changes:
            steps: "{{ __pve_steps }}"
            host: "{{ inventory_hostname }}"
            stopped: >-
              {{ (__pve_host_stopped | difference(['pvestatd']) if __pve_node else [])
                 + (__pbs_server_stopped if __pve_server else []) }}
          register: __pve_compared
          ignore_unreachable: true
      rescue:
        - name: Leave the comparison to the phases
          ansible.builtin.debug:
            msg: "{{ inventory_hostname }} cannot be compared as a whole, so every phase does it."

    # A host that could not be compared may need any step
    - name: Skip the steps before the first difference
      ansible.builtin.set_fact:
        # Deprecated results of phases that may be skipped
        pve_access_tokens_made: {changed: false, changes: []}
        pbs_server_tokens_made: {changed: false, changes: []}
        __pve_plan: "{{ __pve_changes }}"
        __pve_settled: "{{ __pve_before | difference(__pve_changes | map(attribute='step')) }}"
      when: __pve_all | selectattr('__pve_compared.planned', 'undefined') | length == 0
      run_once: true

    - name: Load the variables of pve_network
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_network
        tasks_from: variables

    - name: Load the variables of pve_host
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_host
        tasks_from: variables

    - name: Load the variables of pve_cluster
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_cluster
        tasks_from: variables

    - name: Load the variables of pve_ceph
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_ceph
        tasks_from: variables

    - name: Load the variables of pve_ha
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_ha
        tasks_from: variables

    - name: Load the variables of pve_verify
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_verify
        tasks_from: variables

    - name: Load the variables of pbs_server
      ansible.builtin.import_role:
        name: baremetal.proxmox.pbs_server
        tasks_from: variables
