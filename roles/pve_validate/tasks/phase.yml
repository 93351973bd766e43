---
# For the playbook of a single phase.
- name: Validate the inventory
  ansible.builtin.import_tasks: inventory.yml

- name: Check whether the checkout is behind
  ansible.builtin.include_tasks:
    file: checkout.yml
    apply: {tags: [always]}
  when: lookup('baremetal.proxmox.due', 'checkout.unchecked')
  tags: [always]
