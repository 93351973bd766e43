---
- name: Require a release
  ansible.builtin.assert:
    that: pve_ceph_release | default('', true) | length > 0
    fail_msg: "pve_ceph_release: required. Set it to the release that Ceph is upgraded to."
    quiet: true

- name: Gather host and Ceph information
  ansible.builtin.include_tasks: read.yml

- name: Require all hosts
  ansible.builtin.assert:
    that: absent | length == 0
    fail_msg: "{{ absent | join(', ') }}: unreachable, or outside --limit. A Ceph upgrade needs all nodes and object gateways."
    quiet: true
  vars:
    absent: >-
      {{ pve_ceph_members | difference(ansible_play_hosts) | union(pve_ceph_rgw | difference(__pve_ceph_names.values())) }}
  run_once: true

- name: Upgrade Ceph
  vars:
    __pve_ceph_first: >-
      {{ __pve_ceph_clusters | dict2items | selectattr('value.answers') | map(attribute='key') | first
         | default(ansible_play_hosts[0]) }}
    __pve_ceph_release: {name: "{{ pve_ceph_release }}"}
  module_defaults:
    baremetal.proxmox.ceph_upgrade:
      release: "{{ pve_ceph_release }}"
      hosts: "{{ __pve_ceph_names }}"
      accept: "{{ pve_ceph_health_accept }}"
      timeout: "{{ pve_ceph_health_timeout }}"
  block:
    - name: Check whether Ceph can be upgraded
      baremetal.proxmox.ceph_upgrade:
        repository_url: "{{ __pve_ceph_url if pve_ceph_repository != 'manual' else omit }}"
      register: __pve_ceph_upgrade

    - name: Require a running Ceph cluster
      ansible.builtin.assert:
        that: __pve_ceph_clusters[__pve_ceph_first].answers
        fail_msg: No node has a running Ceph cluster to upgrade.
        quiet: true
      run_once: true

    - name: Upgrade packages and daemons
      ansible.builtin.include_tasks: upgrade_cluster.yml
      when: __pve_ceph_play | map(attribute='__pve_ceph_upgrade.due') is any
  always:
    - name: Release the cluster
      baremetal.proxmox.cluster_gate:
        state: unlocked
        reason: Ceph upgrade
