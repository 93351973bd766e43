---
# Three nodes with Ceph on a full mesh: each node has a direct cable to both others, so Ceph needs no fast switch.
# Connect the port `next` of each node to the port `previous` of the following one (see group_vars/pve.yml).
all:
  children:
    pve:
      hosts:
        pve1.example.org:
          ansible_host: 192.0.2.11
          # The address of this node in the mesh, and those at the other ends of its cables
          mesh: {own: 198.51.100.11, next: 198.51.100.12, previous: 198.51.100.13}
          pve_ceph_osds:
            - {device: /dev/disk/by-id/nvme-MODEL_SERIAL1}
        pve2.example.org:
          ansible_host: 192.0.2.12
          mesh: {own: 198.51.100.12, next: 198.51.100.13, previous: 198.51.100.11}
          pve_ceph_osds:
            - {device: /dev/disk/by-id/nvme-MODEL_SERIAL2}
        pve3.example.org:
          ansible_host: 192.0.2.13
          mesh: {own: 198.51.100.13, next: 198.51.100.11, previous: 198.51.100.12}
          pve_ceph_osds:
            - {device: /dev/disk/by-id/nvme-MODEL_SERIAL3}
