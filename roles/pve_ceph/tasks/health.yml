---
# For other roles (tasks_from: health), before and after they restart this node or its services
- name: Wait for Ceph
  when: lookup('baremetal.proxmox.due', 'ceph.wanted')
  block:
    - name: Gather Ceph information
      baremetal.proxmox.step: {name: ceph.read}
      register: __pve_ceph_read

    - name: Wait until Ceph is healthy
      baremetal.proxmox.step: {name: ceph_end.recovered}
