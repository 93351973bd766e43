---
ansible_user: root

pve_host_timezone: Europe/Vienna

# A cluster of one, ready for more nodes. This name cannot be changed. Without it, the node stays standalone.
pve_cluster_name: lab

# A mirror of two empty disks, which survives the failure of one. Disks with data are refused, never wiped.
pve_storage_local:
  - name: tank
    type: zfs
    raidlevel: mirror
    devices:
      - /dev/disk/by-id/ata-CT2000MX500SSD1_2216E62B5A01
      - /dev/disk/by-id/ata-CT2000MX500SSD1_2216E62B5A02
pve_storage_definitions:
  - {storage: local, type: dir, path: /var/lib/vz, content: [iso, vztmpl, import, snippets]}
  - storage: nas
    type: nfs
    server: 192.0.2.20
    export: /export/backup
    content: [backup]
    prune_backups: {keep_daily: 7, keep_weekly: 4, keep_monthly: 6}

# Guests use the same network as the server, through the bridge vmbr0. It takes over the address of the network card eno1.
pve_networks:
  lan: {cidr: 192.0.2.0/24, gateway: 192.0.2.1}
pve_network_interfaces:
  - {name: eno1, type: eth}
  - {name: vmbr0, type: bridge, bridge_ports: [eno1], addresses: ["{{ ansible_host }}/24"], gateway: 192.0.2.1}
pve_guest_images:
  - {name: debian-13-standard_13.1-2_amd64.tar.zst, storage: local}
pve_guest_defaults:
  storage: tank
  image: debian-13
  network: lan
  # ssh_keys: ['ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDDrJOFHNbcIeIO7lnEac89fXvv7aJpDGCJV0W+Arh4g admin@example.org']
pve_guests:
  - {name: web, kind: container, vmid: 110, address: 192.0.2.110/24}
  - {name: files, kind: container, vmid: 111, address: 192.0.2.111/24, memory: 4G, disk: 200G}

# Times need quotes, because YAML reads 22:00 as a number
pve_backup_jobs:
  - {id: nightly, storage: nas, all: true, schedule: '22:00'}

# An email after failed jobs and other problems, through the server of your mail provider.
# If that server needs a login, add the keys username and password, with the password in a vault (docs/alerts.md).
pve_alerts_mailto: [admin@example.org]
pve_alerts_relay:
  server: smtp.example.org
  sender: pve@example.org
