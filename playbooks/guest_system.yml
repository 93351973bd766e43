---
# Packages and shared addresses inside the guests, over SSH. Without such guests, nothing is executed remotely.
- name: Find the guests with packages and shared addresses
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [guest]
  vars_files:
    - ../roles/pve_guest/vars/main.yml
  vars:
    # If playbooks/compare.yml has found no difference, the guests are as it has read them
    __pve_guest_unread: "{{ __pve_guest_items.hosts | length > 0 and __pve_plan | default(['unknown']) | length > 0 }}"
    __pve_guest_read: "{{ '__pve_guest_found' if __pve_guest_unread else '__pve_read' }}"
    __pve_guest_host_keys: >-
      {{ ansible_play_hosts | map('extract', hostvars) | map(attribute=__pve_guest_read ~ '.node.guest_keys', default=[])
         | flatten | items2dict(key_name='vmid', value_name='host_key') }}
  tasks:
    - name: Read the host keys of the running guests
      baremetal.proxmox.node_info:
        gather: [guest_keys, api]
        guests: "{{ __pve_guest_items.hosts | map(attribute='vmid') }}"
      register: __pve_guest_found
      when: __pve_guest_unread

    - name: Check that the node has answered
      ansible.builtin.assert:
        that: not __pve_guest_found.node.api.error
        fail_msg: "{{ inventory_hostname }}: {{ __pve_guest_found.node.api.error }}"
        quiet: true
      when: __pve_guest_unread and __pve_guest_found.node.proxmox.installed

    - name: Add the running guests as hosts
      ansible.builtin.add_host:
        name: "{{ item.name }}-{{ item.vmid }}"
        groups: [guest_system]
        ansible_host: "{{ item.address }}"
        ansible_user: "{{ item.user or omit }}"
        # a new guest may still be booting
        ansible_ssh_retries: 7
        ansible_ssh_args: "{{ __pve_guest_ssh_args }}{{ __pve_guest_trust if __pve_guest_host_keys[item.vmid] else '' }}"
        guest_system_packages: "{{ item.packages }}"
        guest_system_timezone: "{{ (pve_host_timezone | default('') if item.timezone == 'host' else item.timezone) or omit }}"
        guest_system_pairs: "{{ item.pairs }}"
        guest_system_template: "{{ item.template }}"
        __pve_guest_vmid: "{{ item.vmid }}"
      loop: "{{ __pve_guest_items.hosts | selectattr('vmid', 'in', __pve_guest_host_keys) }}"
      loop_control:
        label: "{{ item.name }}"
      changed_when: false
      vars:
        __pve_guest_ssh_args: >-
          {{ lookup('ansible.builtin.config', 'ssh_args', plugin_type='connection', plugin_name='ssh') }}
        # A node must not choose other words of this command
        __pve_guest_trust: >-
          {{ ' -o "KnownHostsCommand=/bin/echo %H ' ~ (__pve_guest_host_keys[item.vmid]
             | regex_replace('[^A-Za-z0-9+/= -]', '')) ~ '"' }}

- name: Configure the systems of the guests
  hosts: "{{ 'guest_system' if 'guest_system' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: [guest]
  roles:
    - role: baremetal.proxmox.guest_system
