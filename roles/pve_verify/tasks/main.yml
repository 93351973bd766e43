---
- name: Gather what the comparison has not read
  ansible.builtin.include_tasks: gather.yml
  when: lookup('baremetal.proxmox.due', 'verify.read', 'verify.own_checks')

- name: Ask the backup servers, and test the notification targets
  when: lookup('baremetal.proxmox.due', 'verify_servers.wanted')
  block:
    - name: Ask the backup servers
      ansible.builtin.include_tasks: servers.yml

    - name: Send test messages from the nodes
      baremetal.proxmox.step: {name: verify_servers.node_messages, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'verify_servers.node_messages') }}"
      delegate_to: "{{ item }}"
      run_once: true
      register: __pve_verify_servers_node_messages
      # The verdict reports these
      failed_when: false

    - name: Send test messages from the backup servers
      baremetal.proxmox.step: {name: verify_servers.server_messages, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'verify_servers.server_messages') }}"
      delegate_to: "{{ item }}"
      run_once: true
      register: __pve_verify_servers_server_messages
      # The verdict reports these
      failed_when: false

- name: Look for problems
  baremetal.proxmox.step: {name: verify.verdict}
  run_once: true
  register: __pve_verdict

# An artifact in AWX
- name: Return the problems
  ansible.builtin.set_stats:
    data:
      proxmox_findings: "{{ __pve_verdict.findings }}"
  run_once: true

- name: Check the health of the cluster
  ansible.builtin.assert:
    that: __pve_verdict.passed
    fail_msg: "{{ query('baremetal.proxmox.decided', 'verify.problems') }}"
    quiet: true
  run_once: true
  when: __pve_site is undefined

- name: Show the cluster summary
  ansible.builtin.debug:
    msg: "{{ __pve_verdict.summary }}"
  run_once: true
