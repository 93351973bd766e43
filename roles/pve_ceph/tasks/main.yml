---
- name: Require a member of the cluster as the first host
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_validate
    tasks_from: first_member
  when: lookup('baremetal.proxmox.due', 'members.first_unknown')

- name: Configure Ceph
  ansible.builtin.include_tasks: converge.yml
  when: lookup('baremetal.proxmox.due', 'ceph', 'gateways', 'ceph_end')

- name: Configure storages on external Ceph clusters
  ansible.builtin.include_tasks: external.yml
  when: lookup('baremetal.proxmox.due', 'ceph_external')
