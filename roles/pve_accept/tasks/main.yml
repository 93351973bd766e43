---
# The tags choose the stages through the plan
- name: Read the rack, and plan the tests
  tags: [always]
  block:
    - name: Check which nodes respond
      baremetal.proxmox.step: {name: accept.reach}
      register: __pve_accept_reach

    - name: Read the nodes
      baremetal.proxmox.step: {name: accept.survey}
      register: __pve_accept_survey
      timeout: 600
      # The plan leaves such a node out
      ignore_unreachable: true
      any_errors_fatal: false
      failed_when: false

    - name: Read the cluster
      baremetal.proxmox.step: {name: accept.cluster}
      register: __pve_accept_cluster
      ignore_unreachable: true
      any_errors_fatal: false
      failed_when: false

    - name: Check that each BMC belongs to its node
      baremetal.proxmox.step: {name: accept.identity}
      register: __pve_accept_identity
      delegate_to: localhost
      become: false
      # The node then resets itself
      failed_when: false

    - name: Plan the tests
      baremetal.proxmox.step: {name: accept.plan}
      register: __pve_accept_plan
      run_once: true

    - name: Show the plan
      baremetal.proxmox.step: {name: accept.outline}
      run_once: true

- name: Test the rack
  when: not ansible_check_mode
  # The result reports a node that is lost on the way
  ignore_unreachable: true
  any_errors_fatal: false
  block:
    - name: Lock the cluster
      baremetal.proxmox.step: {name: accept.lock}
      register: __pve_accept_lock
      ignore_unreachable: false
      any_errors_fatal: true
      tags: [always]

    - name: Clean up after interrupted runs
      ansible.builtin.import_tasks: clear.yml
      tags: [always]

    - name: Install the tools
      baremetal.proxmox.step: {name: accept.tools}
      register: __pve_accept_tools
      # The stages that lack them report it
      failed_when: false
      tags: [always]

    - name: Test the cabling
      ansible.builtin.import_tasks: cabling.yml
      tags: [cabling]

    - name: Test one network after another
      ansible.builtin.include_tasks:
        file: network.yml
        apply: {tags: [network]}
      loop: "{{ query('baremetal.proxmox.decided', 'accept.networks') }}"
      loop_control:
        loop_var: __pve_accept_network
      tags: [network]

    - name: Test the disks
      ansible.builtin.import_tasks: disks.yml
      tags: [disks]

    - name: Start, migrate, back up and restore a canary
      baremetal.proxmox.step: {name: accept.canary, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'accept.canary') }}"
      register: __pve_accept_canary
      failed_when: false
      tags: [function]

    - name: Test failures
      ansible.builtin.include_tasks:
        file: failure.yml
        apply: {tags: [failure]}
      when: lookup('baremetal.proxmox.due', 'accept.fails')
      tags: [failure]

    - name: Clean up
      ansible.builtin.import_tasks: clear.yml
      tags: [always]

    - name: Unlock the cluster
      baremetal.proxmox.step: {name: accept.unlock}
      register: __pve_accept_unlock
      failed_when: false
      tags: [always]

- name: Evaluate the tests, and write the result
  ansible.builtin.import_tasks: result.yml
  when: not ansible_check_mode
  tags: [always, sameness]
