---
- name: Load the URLs and checksums of the keyrings
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_host
    tasks_from: variables
    public: true

- name: Configure the Ceph repository of the object gateway
  baremetal.proxmox.apt_repositories:
    config: ["{{ __pve_ceph_satellite_source }}"]
    disable: "{{ __pve_ceph_sources.disable }}"
  delegate_to: "{{ __pve_ceph_gateway.key }}"
  when: pve_ceph_repository != 'manual'

- name: Install the packages of the object gateway
  baremetal.proxmox.ceph_upgrade:
    step: packages
  delegate_to: "{{ __pve_ceph_gateway.key }}"

- name: Restart the object gateway
  baremetal.proxmox.ceph_upgrade:
    step: rgw
  delegate_to: "{{ __pve_ceph_gateway.key }}"
