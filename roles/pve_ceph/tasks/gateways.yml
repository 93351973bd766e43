---
# One include per gateway, so that one that does not start ends the run while the others still work
- name: Configure object gateways one at a time
  ansible.builtin.include_tasks: gateway.yml
  loop: "{{ __pve_ceph_planned.rgw | dict2items }}"
  loop_control:
    loop_var: __pve_ceph_gateway
  when: inventory_hostname == __pve_ceph_planned.first

- name: Check that the shared address is not on several machines
  ansible.builtin.assert:
    that: __pve_ceph_rgw_owners | default([]) | length < 2
    fail_msg: >-
      {{ pve_ceph_rgw_address }} is on {{ __pve_ceph_rgw_owners | join(' and ') }} at the same time. Allow VRRP (IP protocol 112)
      between them in their firewalls.
    quiet: true
  when: inventory_hostname == __pve_ceph_planned.first and pve_ceph_rgw_address is defined

- name: Configure S3 users and buckets
  baremetal.proxmox.resources:
    config: "{{ __pve_ceph_s3 }}"
  delegate_to: "{{ __pve_ceph_planned.first }}"
  run_once: true
