---
- name: Validate the inventory
  # With localhost, the play runs even if the inventory has no hosts
  hosts: all,localhost
  become: false
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [always, validate]
  tasks:
    # The role checks its own argument specs, too. Ansible's check would stop at the first host.
    - name: Validate all variables
      ansible.builtin.import_role:
        name: baremetal.proxmox.pve_validate
        rolespec_validate: false

- name: Protect connection settings from facts
  # Only needed if facts become variables. Avoids a warning if the inventory has no backup server.
  hosts: >-
    {{ (query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve' if 'pve' in groups else 'all:!all'))
        + query('ansible.builtin.inventory_hostnames', pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all')))
       | unique | join(',') or 'all:!all'
       if lookup('ansible.builtin.config', 'INJECT_FACTS_AS_VARS') else 'all:!all' }}
  become: false
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [always, validate]
  tasks:
    # Any module can return facts, which override inventory variables by default. The settings that decide how to connect
    # to a host and which files to access on the controller are therefore pinned before any host is contacted: set_fact
    # takes precedence over facts. Ansible itself ignores facts that would change other connection settings.
    - name: Pin the connection settings
      ansible.builtin.set_fact:
        __pve_fixed: true
        pve_hosts: "{{ pve_hosts | default('pve') }}"
        ansible_connection: "{{ ansible_connection | default(omit) }}"
        ansible_host: "{{ ansible_host | default(omit) }}"
        ansible_port: "{{ ansible_port | default(omit) }}"
        ansible_user: "{{ ansible_user | default(omit) }}"
        ansible_ssh_private_key_file: "{{ ansible_ssh_private_key_file | default(omit) }}"
        ansible_ssh_common_args: "{{ ansible_ssh_common_args | default(omit) }}"
        ansible_ssh_extra_args: "{{ ansible_ssh_extra_args | default(omit) }}"
        ansible_control_path: >-
          {{ ansible_control_path | default(query('ansible.builtin.config', 'control_path', **ssh) | first) }}
        ansible_control_path_dir: >-
          {{ ansible_control_path_dir | default(query('ansible.builtin.config', 'control_path_dir', **ssh) | first) }}
        ansible_scp_executable: >-
          {{ ansible_scp_executable | default(query('ansible.builtin.config', 'scp_executable', **ssh) | first) }}
        ansible_sftp_executable: >-
          {{ ansible_sftp_executable | default(query('ansible.builtin.config', 'sftp_executable', **ssh) | first) }}
      vars:
        ssh: {plugin_type: connection, plugin_name: ssh}

    - name: Pin the connection to NetBox
      ansible.builtin.set_fact:
        pve_guest_netbox: "{{ pve_guest_netbox }}"
      no_log: true
      when: pve_guest_netbox is defined

    - name: Pin the hooks
      ansible.builtin.set_fact:
        pve_task_hooks: "{{ pve_task_hooks | default([]) }}"

    - name: Pin the backup storages
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_backup
        tasks_from: fixed
