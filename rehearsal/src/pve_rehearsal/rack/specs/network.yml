# Two machines as they are wired for pve_network: a management NIC, two for an LACP bond that carries tagged networks, two for an
# active-backup bond with large frames, one for Open vSwitch, and one whose cable the tests pull.
name: network
backend: metal
release: trixie
networks:
  management: {cidr: 10.99.0.0/24}
  lan: {cidr: 10.98.0.0/24, mtu: 9000}
  lan20: {cidr: 10.20.0.0/24, parent: lan, vlan: 20}
  lan30: {cidr: 10.30.0.0/24, parent: lan, vlan: 30}
  storage: {cidr: 10.97.0.0/24, mtu: 9000}
  guests: {cidr: 10.96.0.0/24}
defaults:
  services: [openvswitch-switch]
  nics:
    - {network: management, address: auto}
    - {network: lan, lag: lan}
    - {network: lan, lag: lan}
    - {network: storage}
    - {network: storage}
    - {network: guests}
    - {network: management}
nodes: 2
