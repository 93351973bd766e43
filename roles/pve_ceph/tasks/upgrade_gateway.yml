---
- name: Configure the Ceph repository of the object gateway
  baremetal.proxmox.step: {name: ceph_upgrade.gateway_repository, item: "{{ __pve_turn }}"}
  delegate_to: "{{ __pve_turn }}"

- name: Install the packages of the object gateway
  baremetal.proxmox.step: {name: ceph_upgrade.stage, item: packages}
  delegate_to: "{{ __pve_turn }}"

- name: Restart the object gateway
  baremetal.proxmox.step: {name: ceph_upgrade.stage, item: rgw}
  delegate_to: "{{ __pve_turn }}"
