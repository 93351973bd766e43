# Three machines with disks for Ceph, and one without Proxmox VE for an object gateway.
name: s3
release: trixie
networks:
  management: {cidr: 10.99.0.0/24}
  cluster: {cidr: 10.98.0.0/24}
  storage: {cidr: 10.97.0.0/24}
nodes:
  - {name: pve1, disks: [{size: 10G}, {size: 10G}]}
  - {name: pve2, disks: [{size: 10G}, {size: 10G}]}
  - {name: pve3, disks: [{size: 10G}, {size: 10G}]}
  - {name: s3, group: debian}
