# Two nodes of a branch office, and a backup server that gives them their third vote.
name: edge
release: trixie
networks:
  management: {cidr: 10.99.0.0/24}
  cluster: {cidr: 10.98.0.0/24}
  storage: {cidr: 10.97.0.0/24}
nodes:
  - name: pve1
    guests:
      - {vmid: 110, type: qemu, name: web}
      - {vmid: 111, type: qemu, name: db}
  - name: pve2
  - {name: pbs1, group: pbs, disks: [{size: 4G}]}
