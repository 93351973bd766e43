---
# For the playbooks that must not skip a member
- name: Find the members of the cluster
  ansible.builtin.import_tasks: membership.yml

- name: Require a member of the cluster
  baremetal.proxmox.step: {name: members.check}
  run_once: true

- name: Continue without the hosts that have not joined
  ansible.builtin.meta: end_host
  when: lookup('baremetal.proxmox.due', 'members.has_not_joined')
