---
- name: Configure storages
  baremetal.proxmox.step: {name: ceph_external.storages}
  run_once: true

- name: Write the ceph.conf of external clusters
  baremetal.proxmox.step: {name: ceph_external.conf, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'ceph_external.conf') }}"
  run_once: true
