---
- name: Require quorum before the change
  ansible.builtin.include_tasks: quorum.yml
  vars:
    __pve_network_patience: 60
  when: pve_network_wait_for_cluster | baremetal.proxmox.switch('pve_network_wait_for_cluster')

- name: Wait until Ceph is healthy
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_ceph
    tasks_from: health
  when:
    - pve_network_wait_for_cluster | baremetal.proxmox.switch('pve_network_wait_for_cluster')
    - pve_ceph_mons | default([]) | length > 0

- name: Change the network
  ansible.builtin.include_tasks: change.yml

- name: Require quorum after the change
  ansible.builtin.include_tasks: quorum.yml
  vars:
    __pve_network_patience: 120
  when: pve_network_wait_for_cluster | baremetal.proxmox.switch('pve_network_wait_for_cluster') and not ansible_check_mode

- name: Wait until Ceph is healthy again
  ansible.builtin.include_role:
    name: baremetal.proxmox.pve_ceph
    tasks_from: health
  when:
    - pve_network_wait_for_cluster | baremetal.proxmox.switch('pve_network_wait_for_cluster')
    - pve_ceph_mons | default([]) | length > 0 and not ansible_check_mode
