---
- name: Configure Ceph
  ansible.builtin.include_tasks: converge.yml
  when: lookup('baremetal.proxmox.due', 'ceph', 'gateways', 'ceph_end')

- name: Configure storages on external Ceph clusters
  ansible.builtin.include_tasks: external.yml
  when: lookup('baremetal.proxmox.due', 'ceph_external')
