---
- name: Require a member of the cluster as the first host
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: first_member
  when: lookup('baremetal.proxmox.due', 'members.first_unknown')

- name: Prepare the nodes for SDN
  baremetal.proxmox.step: {name: sdn.prepare}
  # A later run applies SDN to a node that is down
  ignore_unreachable: true
  any_errors_fatal: false
  register: __pve_sdn_prepare

- name: Configure software-defined networks
  baremetal.proxmox.step: {name: resources.cluster, only: [sdn]}
  run_once: true

- name: Remove outdated NAT rules and check SDN on the nodes
  baremetal.proxmox.step: {name: sdn.finish}
