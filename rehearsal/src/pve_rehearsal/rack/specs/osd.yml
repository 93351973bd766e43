# One machine with many disks for Ceph, and some that somebody used before.
name: osd
release: trixie
networks:
  management: {cidr: 10.99.0.0/24}
  cluster: {cidr: 10.98.0.0/24}
  storage: {cidr: 10.97.0.0/24}
nodes:
  - name: pve1
    disks:
      - {size: 4G}
      - {size: 4G}
      - {size: 4G}
      - {size: 4G}
      - {size: 4G}
      - {size: 4G}
      - {size: 4G}
      - {size: 4G}
      - {size: 4G}
      - {size: 4G}
      - {size: 4G}
      - {size: 4G}
      - {size: 1G, content: ext4}
      - {size: 1G, content: gpt}
      - {size: 1G, content: lvm}
      - {size: 1G, content: ceph}
