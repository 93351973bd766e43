# One machine whose kernel has device mapper, so that its OSDs are on LVM. ceph-volume takes no disk below 5 GiB.
name: ceph-volume
backend: metal
installed: true
release: trixie
networks:
  management: {cidr: 10.99.0.0/24}
  cluster: {cidr: 10.98.0.0/24}
  storage: {cidr: 10.97.0.0/24}
nodes:
  - name: pve1
    memory: 8G
    disks:
      - {size: 6G}
      - {size: 6G}
      - {size: 6G}
      - {size: 12G}
      - {size: 6G}
      - {size: 1G}
