---
- name: Gather cluster information
  baremetal.proxmox.node_info:
    gather: [host, cluster]
  register: __pve_cluster_own

# Hosts outside --limit count, too: they decide whether to create a cluster or to join one
- name: Gather cluster information outside --limit
  baremetal.proxmox.node_info:
    gather: [host, cluster]
  delegate_to: "{{ item }}"
  loop: "{{ __pve_cluster_outside if inventory_hostname == ansible_play_hosts[0] else [] }}"
  register: __pve_cluster_others
  ignore_unreachable: true
  # Otherwise, an offline member would end the run without an error message
  any_errors_fatal: false

# hostvars lacks the variables of the play and of the role
- name: Share the corosync links with the other hosts
  ansible.builtin.set_fact:
    __pve_cluster_links: "{{ pve_cluster_links }}"

- name: Plan the cluster
  ansible.builtin.set_fact:
    __pve_cluster_planned: "{{ __pve_cluster_plan }}"
  run_once: true

- name: Check the plan
  ansible.builtin.assert:
    that: __pve_cluster_planned.findings | length == 0
    fail_msg: "{{ __pve_cluster_planned.findings }}"
    quiet: true
  run_once: true

- name: Require the root password of the members
  ansible.builtin.assert:
    that: pve_cluster_root_password is defined
    fail_msg: >-
      {{ inventory_hostname }}: pve_cluster_root_password: required because pve_cluster_join is 'password'.
      Set it to root's password on the cluster members.
    quiet: true
  when: pve_cluster_join == 'password'

- name: Create the cluster or complete the membership
  baremetal.proxmox.cluster:
    name: "{{ pve_cluster_name }}"
    links: "{{ [] if inventory_hostname in __pve_cluster_planned.members else pve_cluster_links }}"
    votes: "{{ pve_cluster_votes | default(omit) }}"
    nodeid: "{{ pve_cluster_nodeid | default(omit) }}"
    members: "{{ __pve_cluster_planned.names }}"
    timeout: "{{ pve_cluster_timeout }}"
  when: inventory_hostname not in __pve_cluster_planned.joiners

# Before the joins, because new nodes need the links of the cluster
- name: Configure the corosync links of the running cluster
  ansible.builtin.include_tasks: links.yml
  when: "[inventory_hostname] == (__pve_cluster_planned.members | select('in', ansible_play_hosts) | list)[:1]"

# It would not count the votes of the new nodes. playbooks/qdevice.yml sets it up again.
- name: Remove the QDevice before nodes join
  baremetal.proxmox.cluster_qdevice:
    state: absent
  delegate_to: "{{ __pve_cluster_planned.seed }}"
  run_once: true
  check_mode: "{{ ansible_check_mode or pve_cluster_qdevice is undefined }}"
  register: __pve_cluster_vote
  when: __pve_cluster_planned.joiners | length > 0

- name: Refuse to join a cluster whose QDevice the inventory does not know
  ansible.builtin.assert:
    that: pve_cluster_qdevice is defined or __pve_cluster_vote is not changed
    fail_msg: >-
      The cluster has a QDevice, which has to be removed before nodes join. Set pve_cluster_qdevice to its host, so that it comes
      back afterwards, or remove it with 'pvecm qdevice remove'.
    quiet: true
  run_once: true

- name: Join nodes one at a time
  ansible.builtin.include_tasks: join.yml
  loop: "{{ __pve_cluster_planned.joiners }}"
  loop_control:
    loop_var: __pve_cluster_joiner
