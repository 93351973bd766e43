---
# For the plays of the collection. Afterwards, the first host is a member if any node is one, and has quorum if any has.
- name: Leave out hosts that have not joined the cluster
  ansible.builtin.import_tasks: joined.yml

- name: Name the nodes that are cut off
  baremetal.proxmox.step: {name: members.cuts}
  run_once: true

- name: Continue without a first host that is cut off
  ansible.builtin.meta: end_host
  when: lookup('baremetal.proxmox.due', 'members.leaves')
