---
# For roles, which may be part of somebody else's play
- name: Find the members of the cluster
  ansible.builtin.import_tasks: membership.yml

- name: Require a member as the first host
  baremetal.proxmox.step: {name: members.check_first}
  run_once: true
