---
- name: Gather cluster information
  baremetal.proxmox.step: {name: cluster.read}
  register: __pve_read

- name: Gather cluster information outside --limit
  baremetal.proxmox.step: {name: cluster.others, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'cluster.others') }}"
  delegate_to: "{{ item }}"
  register: __pve_others
  ignore_unreachable: true
  # Otherwise, an offline member would end the run without an error message
  any_errors_fatal: false

- name: Check the plan
  baremetal.proxmox.step: {name: cluster.check}
  run_once: true

- name: Require the root password of the members
  baremetal.proxmox.step: {name: cluster.password}

- name: Handle the nodes that are cut off
  ansible.builtin.include_tasks: reconnect.yml
  when: lookup('baremetal.proxmox.due', 'cluster.has_cut')

- name: Create the cluster or complete the membership
  baremetal.proxmox.step: {name: cluster.member}

- name: Configure the corosync links of the running cluster
  ansible.builtin.include_tasks: links.yml
  when: lookup('baremetal.proxmox.due', 'cluster.link_survey')

- name: Look for a QDevice
  baremetal.proxmox.step: {name: cluster.qdevice_survey}
  delegate_to: "{{ lookup('baremetal.proxmox.decided', 'cluster.seed') }}"
  run_once: true
  check_mode: true
  register: __pve_cluster_qdevice_survey

- name: Remove the QDevice before nodes join
  baremetal.proxmox.step: {name: cluster.qdevice}
  delegate_to: "{{ lookup('baremetal.proxmox.decided', 'cluster.seed') }}"
  run_once: true

- name: Join nodes one at a time
  ansible.builtin.include_tasks: join.yml
  loop: "{{ query('baremetal.proxmox.decided', 'cluster.joiners') }}"
  loop_control:
    loop_var: __pve_turn
