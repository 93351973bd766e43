---
ansible_user: root

# All networks. Every host address must belong to one of them.
pve_networks:
  management: {cidr: 192.0.2.0/24, gateway: 192.0.2.1, purposes: [management]}
  cluster: {cidr: 198.51.100.0/24, purposes: [cluster]}
  # For Ceph; remove it if you do not use Ceph. Separate public and cluster networks perform better.
  storage: {cidr: 203.0.113.0/24, mtu: 9000, purposes: [ceph_public, ceph_cluster]}

# Package repository: no-subscription, test, or enterprise (for existing nodes with a subscription)
pve_host_repository: no-subscription
# To use a mirror:
# pve_host_repository_url: https://mirror.example.org/proxmox/debian/pve

# Network interfaces. Without this variable, the network is left alone. A change that cuts off a host is rolled back.
# All options: ansible-doc baremetal.proxmox.node_network
# pve_network_interfaces:
#   - {name: eno1, type: eth}                      # if it has an address, this moves to vmbr0
#   - {name: bond0, type: bond, slaves: [eno1, eno2], bond_mode: 802.3ad, bond_lacp_rate: fast, bond_xmit_hash_policy: layer3+4}
#   - name: vmbr0
#     type: bridge
#     bridge_ports: [bond0]
#     bridge_vlan_aware: true
#     addresses: ["{{ ansible_host }}/24"]
#     gateway: "{{ pve_networks.management.gateway }}"
#   - {name: eno3, type: eth, addresses: ["{{ cluster_address }}/24"]}
#   - {name: eno4, type: eth, mtu: 9000, addresses: ["{{ storage_address }}/24"]}

# Ceph. All variables: roles/pve_ceph/README.md
# pve_ceph_mons: [pve1.example.org, pve2.example.org, pve3.example.org]
# pve_ceph_mds: [pve1.example.org, pve2.example.org]
# pve_ceph_osds:                          # in host_vars, because each host has different disks
#   - {device: /dev/disk/by-id/nvme-MODEL_SERIAL}
# pve_ceph_pools:
#   - {name: vms, size: 3, min_size: 2, pg_autoscale_mode: 'on', add_storages: true}
# pve_ceph_filesystems:
#   - {name: cephfs, add_storage: true}

# Name of the cluster, at most 15 letters, digits and hyphens. It cannot be changed later.
pve_cluster_name: prod

# With two links, the cluster survives the loss of one network. Give link 0 a dedicated network: corosync needs
# low latency, which traffic from guests or backups would disturb.
pve_cluster_links:
  - number: 0
    address: "{{ cluster_address }}"
  - number: 1
    address: "{{ ansible_host }}"

# Storages of the cluster. All options:
#   ansible-doc baremetal.proxmox.storage
pve_storage_definitions:
  - storage: backup
    type: dir
    path: /srv/backup
    content: [backup]
    prune_backups: {keep_daily: 7, keep_weekly: 4, keep_monthly: 3}
  # - storage: nas
  #   type: nfs
  #   server: 192.0.2.20
  #   export: /export/pve
  #   content: [iso, vztmpl, images]

# Users, permissions and API tokens. Keep passwords in a vault. Without a password, a user cannot log in.
# pve_access_groups:
#   - {groupid: operators, comment: On call}
# pve_access_users:
#   - {userid: alice@pve, groups: [operators], password: "{{ vault_alice }}"}
#   - {userid: terraform@pve}
# pve_access_tokens:
#   - {tokenid: terraform@pve!rack1, secret_file: /etc/pve/priv/terraform.token}
# pve_access_acls:
#   - {path: /, ugid: operators, roleid: PVEAuditor}
#   - {path: /vms, ugid: operators, roleid: PVEVMUser}
#   - {path: /, ugid: terraform@pve, roleid: PVEAdmin}
#   - {path: /, ugid: terraform@pve!rack1, roleid: PVEAdmin}

# Datacenter options. Alerts are in all.yml.
# Migrations use the management network, unless you name another. Keep them away from link 0.
# pve_datacenter_options:
#   migration: {type: secure, network: 203.0.113.0/24}

# Backups to a server in the group pbs (see hosts.yml), which also prunes them.
# pve_backup_storages:
#   - {storage: pbs, host: pbs1.example.org, datastore: store1, encryption_key_file: ~/keys/prod.key}
# pve_backup_jobs:
#   - {id: nightly, storage: pbs, all: true, schedule: 'mon..sat'}
#   - {id: weekly, storage: pbs, all: true, schedule: sun, mode: stop}
# pve_backup_window: {start: '21:00', end: '05:00'}

# HA resources and their placement. The guests must exist.
# pve_ha_guests:
#   - {sid: 'vm:110', max_restart: 2}
#   - {sid: 'vm:111', max_restart: 2}
# pve_ha_placement:
#   - {name: separate, how: apart, guests: ['vm:110', 'vm:111']}
