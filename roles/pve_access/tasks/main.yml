---
- name: Require a member of the cluster as the first host
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: first_member
  when: lookup('baremetal.proxmox.due', 'members.first_unknown')

- name: Configure realms, users, permissions and API tokens
  baremetal.proxmox.step: {name: resources.cluster, only: [access]}
  run_once: true
  delegate_to: "{{ lookup('baremetal.proxmox.decided', 'resources.keeper') }}"
  register: pve_access_result
