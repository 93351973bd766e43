---
pve_cluster_name: homelab

pve_networks:
  management: {cidr: 192.168.10.0/24, gateway: 192.168.10.1, vlan: 10, purposes: [management, cluster]}
  servers: {cidr: 192.168.30.0/24, gateway: 192.168.30.1, vlan: 30}
  home: {cidr: 192.168.40.0/24, gateway: 192.168.40.1, vlan: 40}
pve_network_interfaces:
  - {name: eno1, type: eth}
  - {name: vmbr0, type: bridge, bridge_ports: [eno1], bridge_vlan_aware: true}
  - {name: vmbr0.10, type: vlan, addresses: ["{{ ansible_host }}/24"], gateway: 192.168.10.1}

pve_storage_local:
  - {name: tank, type: zfs, devices: ["{{ ssd }}"]}
# The installer has created local-lvm (LVM-thin)
pve_storage_definitions:
  - {storage: local, type: dir, path: /var/lib/vz, content: [iso, vztmpl, import, snippets]}
  - {storage: local-lvm, type: lvmthin, vgname: pve, thinpool: data, content: [images, rootdir]}
  - {storage: tank, type: zfspool, pool: tank, sparse: true}

# Guests. A VMID is the VLAN times 1000 plus the last octet of the address, so 30066 is 192.168.30.66.
pve_guest_vmid: vlan_octet
pve_guest_images:
  - {name: debian-13-standard_13.1-2_amd64.tar.zst, storage: local}
  - name: debian-13-cloud.qcow2
    storage: local
    url: https://cloud.debian.org/images/cloud/trixie/latest/debian-13-genericcloud-amd64.qcow2
# Databases and backups belong on ZFS, and nothing on the system disk
pve_guest_storages:
  database: tank
  '*': [local-lvm, tank]
pve_guest_defaults:
  image: debian-13
  memory: 1G
  overcommit: 120
  ssh_keys: ['ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDDrJOFHNbcIeIO7lnEac89fXvv7aJpDGCJV0W+Arh4g admin@example.org']
pve_guests:
  - name: backup
    kind: container
    address: 192.168.10.20
    storage: tank
    memory: 2G
    # Only a privileged container can mount NFS
    unprivileged: false
    features: {nesting: true, mount: [nfs]}
  - {name: dns1, kind: container, address: 192.168.10.111, packages: [unbound], tags: [dns]}
  - {name: dns2, kind: container, address: 192.168.10.112, packages: [unbound], tags: [dns]}
  - {name: proxy1, kind: container, address: 192.168.30.111, packages: [haproxy], tags: [proxy]}
  - {name: proxy2, kind: container, address: 192.168.30.112, packages: [haproxy], tags: [proxy]}
  - {name: mqtt1, kind: container, address: 192.168.40.111, packages: [mosquitto], tags: [home]}
  - {name: mqtt2, kind: container, address: 192.168.40.112, packages: [mosquitto], tags: [home]}
  - {name: semaphore, kind: container, preset: docker, address: 192.168.30.66, cores: 2, memory: 2G, tags: [ops]}
  - {name: postgres, kind: container, address: 192.168.30.70, packages: [postgresql], memory: 4G, disk: 32G, tags: [database]}
  - {name: build, kind: vm, address: 192.168.30.80, image: debian-13-cloud, cores: 4, memory: 8G, disk: 64G, tags: [ops]}
# Each pair shares an address, which follows the service. Its guests run on different nodes.
pve_guest_pairs:
  - {name: dns, address: 192.168.10.110, guests: [dns1, dns2], check: {service: unbound}}
  - {name: proxy, address: 192.168.30.110, guests: [proxy1, proxy2], check: {service: haproxy}}
  - {name: mqtt, address: 192.168.40.110, guests: [mqtt1, mqtt2], check: {service: mosquitto, port: 1883}}

# The jobs start one after another in this window
pve_backup_storages:
  - {storage: pbs, host: backup.home.example.org, datastore: store1, encryption_key_file: ~/keys/homelab.key}
pve_backup_jobs:
  - {id: databases, storage: pbs, vmid: [30070], schedule: daily}
  - {id: all, storage: pbs, all: true, exclude: [10020, 30070], schedule: daily}
pve_backup_window: {start: '01:00', end: '05:00'}
