# What `make demo` shows: the machines of three.yml, and a backup server with a disk for its datastore.
name: demo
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
      - {vmid: 110, type: qemu, name: web, new: true}
      - {vmid: 111, type: qemu, name: db, new: true}
  - name: pve2
  - {name: pve3, disks: [{size: 10G}, {size: 10G}, {size: 2G}]}
  - {name: pbs1, group: pbs, disks: [{size: 4G}]}
