---
- name: Lock the cluster
  baremetal.proxmox.step: {name: ceph_upgrade.lock}

- name: Configure the repository of the new release
  baremetal.proxmox.step: {name: ceph_upgrade.repository}

# No node installs anything unless all of them can
- name: Download the packages
  baremetal.proxmox.step: {name: ceph_upgrade.stage, item: download}

- name: Begin the upgrade
  baremetal.proxmox.step: {name: ceph_upgrade.stage, item: begin}
  when: lookup('baremetal.proxmox.due', 'ceph_upgrade.leads')
  register: __pve_ceph_upgrade_stage

- name: Install the packages
  baremetal.proxmox.step: {name: ceph_upgrade.stage, item: packages}

# One include per turn, so that a daemon that does not return stops the run
- name: Restart the daemons one node at a time
  ansible.builtin.include_tasks: upgrade_daemons.yml
  loop: "{{ query('baremetal.proxmox.decided', 'ceph_upgrade.turns') }}"
  loop_control:
    loop_var: __pve_turn

- name: Upgrade the object gateways outside of the cluster
  ansible.builtin.include_tasks: upgrade_gateway.yml
  loop: "{{ query('baremetal.proxmox.decided', 'ceph_upgrade.gateways') }}"
  loop_control:
    loop_var: __pve_turn
  when: lookup('baremetal.proxmox.due', 'ceph_upgrade.leads')

- name: Finish the upgrade
  baremetal.proxmox.step: {name: ceph_upgrade.stage, item: finish}
  when: lookup('baremetal.proxmox.due', 'ceph_upgrade.leads')
