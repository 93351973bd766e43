# A machine whose kernel has device mapper, Btrfs and ZFS, with empty disks, and one that somebody used before.
name: disks
backend: metal
zfs: true
release: trixie
networks:
  management: {cidr: 10.99.0.0/24}
nodes:
  - name: pve1
    nics:
      - {network: management, address: auto}
    disks:
      - {size: 4G}
      - {size: 1G}
      - {size: 1G}
      - {size: 1G}
      - {size: 1G, content: ext4}
      - {size: 1G}
      - {size: 1G}
      - {size: 1G}
      - {size: 1G}
      - {size: 1G}
      - {size: 1G}
      - {size: 1G}
