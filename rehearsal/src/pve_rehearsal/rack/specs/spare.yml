# The machines of three.yml, of which the last has a spare disk.
name: spare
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
  - {name: pve3, disks: [{size: 10G}, {size: 10G}, {size: 2G}]}
