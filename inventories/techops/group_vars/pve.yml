---
# Only management and guests need a router
pve_networks:
  management: {cidr: 192.0.2.0/24, gateway: 192.0.2.1, purposes: [management]}
  corosync: {cidr: 10.10.20.0/24, purposes: [cluster]}
  migration: {cidr: 10.10.30.0/24, vlan: 30, purposes: [migration]}
  ceph_public: {cidr: 10.10.40.0/24, vlan: 40, mtu: 9000, purposes: [ceph_public]}
  ceph_cluster: {cidr: 10.10.41.0/24, vlan: 41, mtu: 9000, purposes: [ceph_cluster]}
  servers: {cidr: 198.51.100.0/24, gateway: 198.51.100.1, vlan: 100, purposes: [guests]}

pve_network_interfaces:
  # Corosync needs low latency, so it has a NIC to itself
  - {name: eno1, type: eth, addresses: ["10.10.20.{{ number }}/24"]}
  # Management, guests, migrations and backups. The installer has put the management address on ens1f0.
  - {name: ens1f0, type: eth}
  - {name: bond0, slaves: [ens1f0, ens1f1], bond_mode: 802.3ad, bond_lacp_rate: fast, bond_xmit_hash_policy: layer3+4}
  - name: vmbr0
    bridge_ports: [bond0]
    bridge_vlan_aware: true
    addresses: ["{{ ansible_host }}/24"]
    gateway: "{{ pve_networks.management.gateway }}"
  - {name: vmbr0.30, addresses: ["10.10.30.{{ number }}/24"]}
  # Ceph
  - {name: bond1, slaves: [ens2f0, ens2f1], bond_mode: 802.3ad, bond_lacp_rate: fast, bond_xmit_hash_policy: layer3+4, mtu: 9000}
  - {name: bond1.40, mtu: 9000, addresses: ["10.10.40.{{ number }}/24"]}
  - {name: bond1.41, mtu: 9000, addresses: ["10.10.41.{{ number }}/24"]}

# The name cannot be changed later. Corosync uses link 0, and link 1 while link 0 is down.
pve_cluster_name: techops
pve_cluster_links:
  - {number: 0, address: "10.10.20.{{ number }}"}
  - {number: 1, address: "{{ ansible_host }}"}
pve_datacenter_options:
  migration: {type: secure, network: "{{ pve_networks.migration.cidr }}"}

# Three copies of all data, on different nodes. Ceph remains available if one node fails.
pve_ceph_mons: [ops1.example.org, ops2.example.org, ops3.example.org]
pve_ceph_mds: [ops1.example.org, ops2.example.org]
pve_ceph_osds:
  - {device: "/dev/disk/by-id/nvme-SAMSUNG_MZQL23T8HCLS-00A07_{{ disks[0] }}"}
  - {device: "/dev/disk/by-id/nvme-SAMSUNG_MZQL23T8HCLS-00A07_{{ disks[1] }}"}
pve_ceph_pools:
  - {name: vms, size: 3, min_size: 2, pg_autoscale_mode: 'on', add_storages: true}
pve_ceph_filesystems: [{name: cephfs}]
pve_storage_definitions:
  - {storage: cephfs, type: cephfs, content: [iso, vztmpl, import]}

# Users and groups come from the directory. Its group pve-admins appears as pve-admins-corp.
pve_access_realms:
  - realm: corp
    type: ldap
    server1: ldap1.example.org
    server2: ldap2.example.org
    mode: ldaps
    verify: true
    base_dn: ou=people,dc=example,dc=org
    group_dn: ou=groups,dc=example,dc=org
    user_attr: uid
    bind_dn: uid=proxmox,ou=services,dc=example,dc=org
    password: "{{ vault_ldap_password }}"
    sync: missing
pve_access_realm_sync_jobs:
  - {id: corp, realm: corp, schedule: hourly, scope: both, remove_vanished: acl;entry}
pve_access_acls:
  - {path: /, ugid: pve-admins-corp, roleid: Administrator}

# A first guest, which HA starts on another node if its own fails
pve_guest_images:
  - name: debian-13-cloud.qcow2
    storage: cephfs
    url: https://cloud.debian.org/images/cloud/trixie/latest/debian-13-genericcloud-amd64.qcow2
pve_guest_defaults:
  storage: vms
  image: debian-13-cloud
  ssh_keys: ['ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDDrJOFHNbcIeIO7lnEac89fXvv7aJpDGCJV0W+Arh4g admin@example.org']
pve_guests:
  - {name: web1, kind: vm, vmid: 110, address: 198.51.100.110, cores: 2, memory: 4G, disk: 32G}
pve_ha_guests:
  - {sid: 'vm:110'}

# The first run creates the key. Keep a copy outside the rack: without it, no backup can be restored.
pve_backup_storages:
  - {storage: pbs, host: backup1.example.org, datastore: store1, encryption_key_file: ~/keys/techops.key}
pve_backup_jobs:
  - {id: all, storage: pbs, all: true, schedule: '21:00'}
