---
# Upgrades all nodes, one after another, and then the backup servers. The guests of a node run on the others in the meantime.
# pve_upgrade_plan_file: with --check, write the versions to this JSON file on the controller
# pve_upgrade_plan_approved: install the versions in such a file
- name: Validate
  ansible.builtin.import_playbook: validate.yml

- name: Look for updates and interrupted upgrades
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [upgrade]
  vars: &per_host {__pve_per_host: true}
  tasks:
    - name: Leave out hosts that have not joined the cluster
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: members
      when: lookup('baremetal.proxmox.due', 'members.unknown')

    - name: Refuse the plan variables of site.yml
      baremetal.proxmox.step: {name: upgrade.variables}
      run_once: true

    - name: Lock the cluster
      baremetal.proxmox.cluster_gate:
        state: locked
        reason: upgrade

    - name: Look for updates
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_upgrade
        tasks_from: look

    - name: Require recent backups
      baremetal.proxmox.step: {name: upgrade.backups}
      run_once: true
      register: __pve_upgrade_backups

    - name: Look for guests that have not returned
      baremetal.proxmox.node_maintenance:
        state: absent
      check_mode: true
      changed_when: false
      register: __pve_upgrade_left

    - name: Look for guests that are in the way
      baremetal.proxmox.step: {name: upgrade.drain_forecast}
      # The plan shows the refusals of all nodes, and then fails
      failed_when: false
      register: __pve_upgrade_drain_forecast
      when: ansible_check_mode

    - name: Remember the node of an interrupted upgrade
      ansible.builtin.group_by:
        key: __pve_interrupted
      changed_when: false
      when: __pve_upgrade_left.active

    - name: Remember the object gateways outside of the cluster
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: [__pve_gateways]
      loop: "{{ query('baremetal.proxmox.decided', 'upgrade.gateways') }}"
      changed_when: false

- name: Fix the versions
  # Avoids a warning if the inventory has no backup server
  hosts: >-
    {{ (query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve'))
        + query('ansible.builtin.inventory_hostnames', pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all'))
        + groups.__pve_gateways | default([]))
       | unique | join(',') or 'all:!all' }}
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [upgrade]
  tasks:
    # One that is off or fails does not hold up the nodes, and is asked again on its turn
    - name: Prepare the backup servers and object gateways
      ignore_unreachable: true
      # It would also apply to an ignored host
      any_errors_fatal: false
      block:
        - name: Look for updates on the backup servers and object gateways
          baremetal.proxmox.step: {name: upgrade.others}
          check_mode: true
          register: __pve_upgrade_others

        - name: Download the packages on the backup servers and object gateways
          baremetal.proxmox.step: {name: upgrade.download_others}
          register: __pve_upgrade_download_others
      rescue:
        - name: Continue without the updates of this host
          ansible.builtin.debug:
            msg: "{{ inventory_hostname }} cannot get its updates."

    - name: Stop if a backup server or gateway cannot follow the approved plan
      baremetal.proxmox.step: {name: upgrade_plan.failures}
      run_once: true

    - name: Compare the versions of the nodes
      baremetal.proxmox.step: {name: upgrade_plan.differences}
      run_once: true

    - name: Download the packages on all nodes
      baremetal.proxmox.step: {name: upgrade.download}
      register: __pve_upgrade_download

    - name: Show and save the plan
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_upgrade
        tasks_from: plan
      when: ansible_check_mode

- name: Upgrade the nodes
  # First that of an interrupted upgrade: the cluster cannot spare another node until it is back
  hosts: "{{ (groups.__pve_interrupted | default([]) + [pve_hosts | default('pve')]) | join(',') }}"
  become: true
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [upgrade]
  vars: *per_host
  tasks:
    - name: Continue without the hosts that have not joined
      ansible.builtin.meta: end_host
      when: lookup('baremetal.proxmox.due', 'members.leaves')

    - name: Run the hooks before the upgrade of the node
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'before_upgrade_node.tasks') }}"
      loop_control: {loop_var: __pve_hook}

    - name: Look for updates that the hooks have made available
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_upgrade
        tasks_from: after_hooks
      when: lookup('baremetal.proxmox.due', 'upgrade.follows_hook')

    - name: Upgrade the node
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_upgrade
        rolespec_validate: false

    - name: Run the hooks after the upgrade of the node
      ansible.builtin.include_tasks: "{{ __pve_hook.file }}"
      loop: "{{ query('baremetal.proxmox.decided', 'after_upgrade_node.tasks') }}"
      loop_control: {loop_var: __pve_hook}

- name: Release the cluster lock
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [upgrade]
  vars: *per_host
  tasks:
    - name: Continue without the hosts that have not joined
      ansible.builtin.meta: end_host
      when: lookup('baremetal.proxmox.due', 'members.leaves')

    - name: Unlock the cluster
      baremetal.proxmox.cluster_gate:
        state: unlocked
        reason: upgrade

# After the nodes, so that their backups can be restored in the meantime
- name: Upgrade the backup servers
  # Nodes with a backup server have been upgraded
  hosts: "{{ pbs_hosts | default('pbs' if 'pbs' in groups else 'all:!all') }}:!{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [upgrade]
  tasks:
    - name: Upgrade the backup server
      ansible.builtin.include_role:
        name: baremetal.proxmox.pbs_server
        tasks_from: upgrade

# The machines may have other purposes, so this leaves their other packages alone
- name: Upgrade the object gateways outside of the cluster
  hosts: "{{ '__pve_gateways' if '__pve_gateways' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [upgrade]
  tasks:
    - name: Upgrade the object gateway
      baremetal.proxmox.step: {name: upgrade.gateway}
      notify: Restart the object gateway
  handlers:
    - name: Restart the object gateway
      ansible.builtin.systemd_service:
        name: ceph-radosgw.target
        state: restarted

- name: Verify
  ansible.builtin.import_playbook: verify.yml
  vars: {__pve_upgraded: true}

- name: Record the run
  ansible.builtin.import_playbook: record.yml
