# Three machines as an administrator racks them: one NIC per network, two empty disks for Ceph. The first one is that of a
# homelab that grows: it has guests.
# `rack up three.yml --nodes 4` adds a fourth, `--release bookworm` gives Debian 12 (PVE 8.4).
name: three
release: trixie
networks:
  management: {cidr: 10.99.0.0/24}
  cluster: {cidr: 10.98.0.0/24}
  storage: {cidr: 10.97.0.0/24}
defaults:
  disks: [{size: 10G}, {size: 10G}]
nodes:
  - name: pve1
    guests:
      - {vmid: 110, type: qemu, name: web}
      - {vmid: 111, type: qemu, name: db}
  - name: pve2
  - name: pve3
