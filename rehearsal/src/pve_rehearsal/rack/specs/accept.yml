# Three machines for accept.yml: a management NIC, two for an LACP bond that carries the VLANs of guests, two for an
# active-backup bond, and two empty disks.
name: accept
backend: metal
installed: true
release: trixie
networks:
  management: {cidr: 10.99.0.0/24}
  lan: {cidr: 10.98.0.0/24, mtu: 9000}
  storage: {cidr: 10.97.0.0/24, mtu: 9000}
defaults:
  memory: 2G
  nics:
    - {network: management, address: auto}
    - {network: lan, lag: lan, tagged: [20, 30]}
    - {network: lan, lag: lan, tagged: [20, 30]}
    - {network: storage}
    - {network: storage}
  disks:
    - {size: 1G, ssd: true}
    - {size: 1G, ssd: true}
nodes: 3
