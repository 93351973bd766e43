# Three nodes with one disk each for Ceph, and a backup server with a disk for its datastore.
name: iso
release: trixie
networks:
  management: {cidr: 10.99.0.0/24}
  cluster: {cidr: 10.98.0.0/24}
  storage: {cidr: 10.97.0.0/24}
defaults:
  disks: [{size: 10G}]
nodes:
  - {name: pve1}
  - {name: pve2}
  - {name: pve3}
  - {name: pbs1, group: pbs, disks: [{size: 4G}]}
