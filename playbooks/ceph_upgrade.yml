---
# Upgrades Ceph to pve_ceph_release. Guests keep running, and no node is rebooted.
- name: Validate
  ansible.builtin.import_playbook: validate.yml

- name: Upgrade Ceph
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [ceph_upgrade]
  vars:
    # The whole group, regardless of --limit
    pve_ceph_members: "{{ query('ansible.builtin.inventory_hostnames', pve_hosts | default('pve')) }}"
  tasks:
    - name: Leave out hosts that have not joined the cluster
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_validate
        tasks_from: joined
      when: lookup('baremetal.proxmox.due', 'members.unknown')

    - name: Name the nodes that are cut off
      baremetal.proxmox.step: {name: members.kept_cuts}
      run_once: true

    - name: Upgrade Ceph to another release
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_ceph
        tasks_from: upgrade
        rolespec_validate: false

- name: Record the run
  ansible.builtin.import_playbook: record.yml
