---
- name: Gather host and Ceph information
  ansible.builtin.import_tasks: read.yml

- name: Require a release, all hosts and a running Ceph cluster
  baremetal.proxmox.step: {name: ceph_upgrade.check}
  run_once: true

- name: Upgrade Ceph
  block:
    - name: Check whether Ceph can be upgraded
      baremetal.proxmox.step: {name: ceph_upgrade.survey}
      register: __pve_ceph_upgrade

    - name: Upgrade packages and daemons
      ansible.builtin.include_tasks: upgrade_cluster.yml
      when: lookup('baremetal.proxmox.due', 'ceph_upgrade.wanted')
  always:
    - name: Release the cluster lock
      baremetal.proxmox.step: {name: ceph_upgrade.unlock}
