# One Proxmox VE node, and a backup server of its own with a disk for the datastore.
name: backup
release: trixie
networks:
  management: {cidr: 10.99.0.0/24}
  cluster: {cidr: 10.98.0.0/24}
  storage: {cidr: 10.97.0.0/24}
nodes:
  - {name: pve1}
  - {name: pbs1, group: pbs, disks: [{size: 2G}]}
