---
- name: Lock the cluster
  baremetal.proxmox.cluster_gate:
    state: locked
    reason: Ceph upgrade
    accept: "{{ __pve_ceph_upgrade.accept }}"

- name: Configure the repository of the new release
  baremetal.proxmox.apt_repositories:
    config: "{{ __pve_ceph_sources.config }}"
    disable: "{{ __pve_ceph_sources.disable }}"
  when: pve_ceph_repository != 'manual'

# No node installs anything unless all of them can
- name: Download the packages
  baremetal.proxmox.ceph_upgrade:
    step: download

- name: Begin the upgrade
  baremetal.proxmox.ceph_upgrade:
    step: begin
  when: inventory_hostname == __pve_ceph_first
  register: __pve_ceph_begun

- name: Install the packages
  baremetal.proxmox.ceph_upgrade:
    step: packages

# One include per turn, so that a daemon that does not return stops the run
- name: Restart the daemons one node at a time
  ansible.builtin.include_tasks: upgrade_daemons.yml
  loop: "{{ hostvars[__pve_ceph_first].__pve_ceph_begun.turns }}"
  loop_control:
    loop_var: __pve_ceph_turn

- name: Upgrade the object gateways outside of the cluster
  ansible.builtin.include_tasks: upgrade_gateway.yml
  loop: "{{ dict(__pve_ceph_names.values() | zip(__pve_ceph_names)) | dict2items | rejectattr('key', 'in', pve_ceph_members) }}"
  loop_control:
    loop_var: __pve_ceph_gateway
  when: inventory_hostname == __pve_ceph_first and __pve_ceph_gateway.key in pve_ceph_rgw

- name: Finish the upgrade
  baremetal.proxmox.ceph_upgrade:
    step: finish
  when: inventory_hostname == __pve_ceph_first
