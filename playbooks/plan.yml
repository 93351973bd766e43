---
# Shows what site.yml would do, and changes nothing.
# pve_plan_file: also write the plan to this JSON file on the controller
# pve_plan_fail: fail if there is something to do, so that ansible-playbook exits with 2
- name: Validate
  ansible.builtin.import_playbook: validate.yml

- name: Compare
  ansible.builtin.import_playbook: compare.yml
  vars:
    __pve_planning: true

# Those that site.yml would make
- name: Check the nodes
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: [always]
  vars:
    __pve_title: node checks
    __pve_site: true
    __pve_planning: true
    pve_preflight_rack: "{{ query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) }}"
  tasks:
    - name: Check the hosts
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_preflight
        tasks_from: checks
        rolespec_validate: false
      when: lookup('baremetal.proxmox.due', 'outlook.checks_hosts')

    - name: Check the health of a cluster that has nothing to change
      when: lookup('baremetal.proxmox.due', 'outlook.checks_health')
      block:
        - name: Gather what your own checks need
          ansible.builtin.include_role:
            name: baremetal.proxmox.pve_verify
            tasks_from: usage
            rolespec_validate: false
          when: lookup('baremetal.proxmox.due', 'verify.own_checks')

        - name: Look for problems
          baremetal.proxmox.step: {name: verify.verdict}
          run_once: true
          register: __pve_plan_health

- name: Check the backup servers
  # Avoids a warning if the inventory has no backup server
  hosts: "{{ pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all') }}"
  become: true
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: [always]
  vars:
    __pve_title: backup server checks
    __pve_site: true
    __pve_planning: true
  tasks:
    - name: Check the hosts
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_preflight
        tasks_from: server
        rolespec_validate: false
      when:
        - lookup('baremetal.proxmox.due', 'outlook.checks_servers')
        - lookup('baremetal.proxmox.due', 'server_preflight.wanted')

- name: Plan
  # Avoids a warning if the inventory has no backup server
  hosts: >-
    {{ (query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve' if 'pve' in groups else 'all:!all'))
        + query('ansible.builtin.inventory_hostnames', pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all')))
       | unique | join(',') or 'all:!all' }}
  become: false
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [always]
  tasks:
    - name: Add the failed checks to the plan
      baremetal.proxmox.step: {name: outlook.plan}
      run_once: true
      register: __pve_plan

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ item.lines }}"
      loop: "{{ query('baremetal.proxmox.decided', 'outlook.messages') }}"
      loop_control:
        label: "{{ item.label }}"
      run_once: true

    - name: Write the plan to a file
      baremetal.proxmox.step: {name: compare.file}
      delegate_to: localhost
      run_once: true

    # AWX keeps proxmox_plan and proxmox_plan_text as artifacts of the job, and passes them to site.yml in a workflow
    - name: Return the plan
      ansible.builtin.set_stats:
        data: "{{ lookup('baremetal.proxmox.decided', 'outlook.returned') }}"
      run_once: true

    - name: Fail if a host is missing, in AWX if site.yml would fail, or with pve_plan_fail if there is something to do
      baremetal.proxmox.step: {name: compare.verdict}
      run_once: true
