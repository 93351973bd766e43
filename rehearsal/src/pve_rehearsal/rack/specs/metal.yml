# Two machines with hardware of their own: a management NIC, two NICs for an LACP bond that carries tagged networks, two for an
# active-backup bond with large frames, one for Open vSwitch; an SSD for LVM, an NVMe disk with a file system on it.
name: metal
release: trixie
backend: metal
networks:
  management: {cidr: 10.99.0.0/24}
  lan: {cidr: 10.98.0.0/24, mtu: 9000}
  lan20: {cidr: 10.98.20.0/24, parent: lan, vlan: 20}
  lan30: {cidr: 10.98.30.0/24, parent: lan, vlan: 30}
  storage: {cidr: 10.97.0.0/24, mtu: 9000}
  guests: {cidr: 10.96.0.0/24}
defaults:
  nics:
    - {network: management, address: auto}
    - {network: lan, lag: lan, tagged: [20, 30]}
    - {network: lan, lag: lan, tagged: [20, 30]}
    - {network: storage}
    - {network: storage}
    - {network: guests}
  disks:
    - {size: 2G, ssd: true}
    - {size: 1G, bus: nvme, content: ext4}
  cpu_flags: [svm]
  services: [openvswitch-switch]
nodes: 2
