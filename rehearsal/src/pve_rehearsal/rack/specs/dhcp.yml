# Two nodes and a backup server that a test puts on DHCP, and a machine for the DHCP server.
name: dhcp
release: trixie
networks:
  management: {cidr: 10.99.0.0/24}
  cluster: {cidr: 10.98.0.0/24}
  storage: {cidr: 10.97.0.0/24}
nodes:
  - {name: pve1}
  - {name: pve2}
  - {name: pbs1, group: pbs, disks: [{size: 2G}]}
  - {name: router, group: debian}
