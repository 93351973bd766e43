---
# One include per gateway, so that one that does not start ends the run while the others still work
- name: Configure object gateways one at a time
  ansible.builtin.include_tasks: gateway.yml
  loop: "{{ query('baremetal.proxmox.decided', 'gateways.gateway') }}"
  loop_control:
    loop_var: __pve_turn
  when: inventory_hostname == lookup('baremetal.proxmox.decided', 'ceph.first')

- name: Check that the shared address is not on several machines
  baremetal.proxmox.step: {name: gateways.shared}

- name: Configure S3 users and buckets
  baremetal.proxmox.step: {name: gateways.buckets}
  delegate_to: "{{ lookup('baremetal.proxmox.decided', 'ceph.first') }}"
  run_once: true
