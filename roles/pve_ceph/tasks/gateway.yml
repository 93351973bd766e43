---
# It can only read and write the pools of object gateways
- name: Create the key of the object gateway
  ansible.builtin.command:
    argv:
      - ceph
      - auth
      - get-or-create-key
      - client.rgw.{{ __pve_ceph_gateway.value }}
      - mon
      - allow rw
      - mgr
      - allow rw
      - osd
      - allow rwx tag rgw *=*
  changed_when: false
  no_log: true
  register: __pve_ceph_rgw_secret

- name: Prepare a machine outside of the cluster
  when: __pve_ceph_gateway.key not in pve_ceph_members
  block:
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

    - name: Read the addresses of the monitors
      ansible.builtin.command:
        argv: [ceph-conf, --lookup, mon_host]
      check_mode: false
      changed_when: false
      register: __pve_ceph_monitors
      when: not (ansible_check_mode and __pve_ceph_planned.new)

- name: Configure the object gateway
  baremetal.proxmox.ceph_rgw:
    name: "{{ __pve_ceph_gateway.value }}"
    ceph_key: "{{ __pve_ceph_rgw_secret.stdout | default(omit, true) }}"
    monitors: "{{ __pve_ceph_monitors.stdout | default(omit) if __pve_ceph_gateway.key not in pve_ceph_members else omit }}"
    port: "{{ pve_ceph_rgw_port }}"
    memory: "{{ pve_ceph_rgw_memory }}"
    certificate: "{{ pve_ceph_rgw_certificate | default(omit) }}"
    key: "{{ pve_ceph_rgw_key | default(omit) }}"
    address: "{{ pve_ceph_rgw_address | default(omit) }}"
    timeout: "{{ pve_ceph_timeout }}"
  delegate_to: "{{ __pve_ceph_gateway.key }}"
  register: __pve_ceph_rgw_state

- name: Remember whether it has the shared address
  ansible.builtin.set_fact:
    __pve_ceph_rgw_owners: >-
      {{ __pve_ceph_rgw_owners | default([]) + ([__pve_ceph_gateway.key] if __pve_ceph_rgw_state.shared else []) }}
