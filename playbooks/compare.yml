---
# Makes the plan. plan.yml shows it, and site.yml skips the steps that have nothing to do. See plugins/plugin_utils/plan.
- name: Compare the hosts with the inventory
  hosts: &rack >-
    {{ (query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve' if 'pve' in groups else 'all:!all'))
        + query('ansible.builtin.inventory_hostnames', pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all')))
       | unique | join(',') or 'all:!all' }}
  become: true
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: [always, compare]
  vars:
    pve_access_members: &members "{{ query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) }}"
    pve_ceph_members: *members
    pve_cluster_members: *members
  tasks:
    - name: Skip the comparison with tags or --limit
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'compare.wanted')

    # If a host cannot be read, the phases say why, and install Python
    - name: Read the hosts
      block:
        - name: Read the host
          baremetal.proxmox.step: {name: compare.read}
          register: __pve_seen
          # root's SSH keys are in /etc/pve. If that hangs, so does the login.
          timeout: "{{ pve_read_timeout | default(180, true) }}"
          ignore_unreachable: true
          failed_when: false
      rescue:
        - name: Continue without this host
          ansible.builtin.debug:
            msg: "{{ inventory_hostname }} cannot be compared, so no step is skipped."

    - name: Continue without the offline hosts
      baremetal.proxmox.step: {name: compare.postpone}
      register: __pve_postponed

    - name: Warn about a newer Proxmox VE release
      baremetal.proxmox.step: {name: compare.release}
      run_once: true

    - name: Skip the comparison if a host is new or cannot be read
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'compare.useful')

    - name: Read the nodes outside --limit
      block:
        - name: Read the node
          baremetal.proxmox.step: {name: compare.others, item: "{{ item }}"}
          loop: "{{ query('baremetal.proxmox.decided', 'compare.others') }}"
          delegate_to: "{{ item }}"
          register: __pve_others
          timeout: "{{ pve_read_timeout | default(180, true) }}"
          ignore_unreachable: true
      rescue:
        - name: Continue without an answer
          ansible.builtin.debug:
            msg: Some nodes outside --limit cannot be read.

    - name: Look for the keys of the nodes on a QNetd host outside of this run
      baremetal.proxmox.step: {name: qnetd.keys, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'qnetd.keys') }}"
      delegate_to: "{{ item }}"
      check_mode: true
      diff: false
      register: __pve_qnetd_keys
      ignore_unreachable: true
      # The plan reports it
      failed_when: false

    - name: Look for free addresses in NetBox
      baremetal.proxmox.step: {name: compare.addresses}
      check_mode: true
      run_once: true
      register: __pve_guest_reserved
      # The plan reports it
      failed_when: false

    - name: Look for the backups of a lost cluster
      block:
        - name: Query the backup servers that are not connected to the cluster yet
          baremetal.proxmox.step: {name: compare.backups, item: "{{ item }}"}
          loop: "{{ query('baremetal.proxmox.decided', 'compare.backups') }}"
          delegate_to: "{{ item }}"
          register: __pve_survivors
          ignore_unreachable: true
      rescue:
        - name: Continue without an answer
          ansible.builtin.debug:
            msg: The backup servers do not tell whether new guests have backups.

    - name: Compare
      block:
        - name: Compare the host with the inventory
          baremetal.proxmox.step: {name: compare.check}
          register: __pve_compared
          ignore_unreachable: true
      rescue:
        - name: Continue without this host
          ansible.builtin.debug:
            msg: "{{ inventory_hostname }} cannot be compared, so no step is skipped."

    - name: Defer the comparison of the guests unless the plan is needed
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'compare.guests')

    - name: Add the running guests as hosts
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_guest
        tasks_from: hosts

- name: Compare the operating systems of the guests
  hosts: "{{ 'guest_system' if 'guest_system' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: [always, compare]
  tasks:
    - name: Defer the comparison of the guests unless the plan is needed
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'compare.guests')

    - name: Compare
      block:
        - name: Compare the host with the inventory
          baremetal.proxmox.step: {name: compare.check}
          register: __pve_compared
          ignore_unreachable: true
      rescue:
        - name: Continue without this host
          ansible.builtin.debug:
            msg: "{{ inventory_hostname }} cannot be compared, so no step is skipped."

- name: Preview the hooks
  hosts: *rack
  become: true
  gather_facts: false
  strategy: ansible.builtin.linear
  check_mode: true
  tags: [always, compare]
  tasks:
    - name: Skip the preview unless a hook takes part in the plan
      ansible.builtin.meta: end_play
      when: not lookup('baremetal.proxmox.due', 'hook_preview.wanted')

    - name: Read the hosts for their hooks
      ansible.builtin.import_tasks: hooks/facts.yml
      when: lookup('baremetal.proxmox.due', 'hook_preview.ready')

    - name: Run the hooks in check mode
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'hook_preview.ready') }}"
      loop_control:
        loop_var: __pve_hook
        label: "{{ __pve_hook.name }}"

    - name: Collect the results of the hooks
      baremetal.proxmox.step: {name: hook_preview.outcomes}
      register: __pve_hook_preview_outcomes

    - name: Record the tasks that have left check mode
      baremetal.proxmox.history_record:
      check_mode: false
      when: lookup('baremetal.proxmox.due', 'hook_preview.has_changed')

- name: Compute the plan
  hosts: *rack
  become: true
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: [always, compare]
  any_errors_fatal: true
  tasks:
    - name: Check whether the checkout is behind
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: checkout
      when: __pve_planning is undefined and lookup('baremetal.proxmox.due', 'checkout.unchecked')

    - name: Compute the plan, and check it against the approved one
      baremetal.proxmox.step: {name: compare.plan}
      run_once: true
      register: __pve_plan

    - name: Record what the approved inventory declares
      baremetal.proxmox.step: {name: compare.record}
      when: __pve_compared.unrecorded | default([]) | length > 0
