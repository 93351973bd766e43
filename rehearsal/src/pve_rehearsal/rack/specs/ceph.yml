# Three machines with two empty disks each for Ceph, and a small one that a test may spoil.
name: ceph
release: trixie
networks:
  management: {cidr: 10.99.0.0/24}
  cluster: {cidr: 10.98.0.0/24}
  storage: {cidr: 10.97.0.0/24}
defaults:
  disks: [{size: 10G}, {size: 10G}, {size: 1G}]
nodes: 3
