---
- name: Require a member of the cluster as the first host
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: first_member
  when: lookup('baremetal.proxmox.due', 'members.first_unknown')

- name: Test the backups
  ansible.builtin.import_tasks: drills.yml

- name: Evaluate the drills
  ansible.builtin.import_tasks: verdict.yml
