---
ansible_user: root

pve_networks:
  management: {cidr: 192.0.2.0/24, gateway: 192.0.2.1, vlan: 10, purposes: [management]}
  cluster: {cidr: 198.51.100.0/24, purposes: [cluster]}
  storage: {cidr: 203.0.113.0/24, vlan: 30, mtu: 9000, purposes: [storage, migration]}
  servers: {cidr: 10.0.40.0/24, gateway: 10.0.40.1, vlan: 40, purposes: [guests]}
pve_network_interfaces:
  - {name: eno1, type: eth}
  - {name: bond0, slaves: [eno1, eno2], bond_mode: 802.3ad, bond_lacp_rate: fast, bond_xmit_hash_policy: layer3+4, mtu: 9000}
  - {name: vmbr0, type: bridge, bridge_ports: [bond0], bridge_vlan_aware: true, mtu: 9000}
  - {name: vmbr0.10, type: vlan, addresses: ["{{ ansible_host }}/24"], gateway: 192.0.2.1, mtu: 1500}
  - {name: vmbr0.30, type: vlan, addresses: ["{{ storage_address }}/24"], mtu: 9000}
  # For corosync alone, because Ceph and migrations can fill the bond
  - {name: eno3, type: eth, addresses: ["{{ cluster_address }}/24"]}

pve_cluster_name: compute
pve_cluster_links:
  - {number: 0, address: "{{ cluster_address }}"}
  - {number: 1, address: "{{ ansible_host }}"}

# The external Ceph cluster. The nodes themselves run no Ceph daemons.
pve_ceph_external:
  - storage: ceph
    type: rbd
    monhost: [203.0.113.1, 203.0.113.2, 203.0.113.3]
    pool: pve
    username: pve
    keyring: |
      [client.pve]
      key = {{ vault_ceph_key }}
  - storage: images
    type: cephfs
    monhost: [203.0.113.1, 203.0.113.2, 203.0.113.3]
    username: pve
    keyring: "{{ vault_ceph_key }}"
    content: [iso, vztmpl, import]

# All nodes reach the same storage, so guests can migrate while they run, and HA restarts them elsewhere if a node fails
pve_datacenter_options:
  migration: {type: insecure, network: 203.0.113.0/24}
pve_guest_images:
  - name: debian-13-cloud.qcow2
    storage: images
    url: https://cloud.debian.org/images/cloud/trixie/latest/debian-13-genericcloud-amd64.qcow2
pve_guest_defaults: {storage: ceph, image: debian-13-cloud, network: servers, cpu: x86-64-v3}
pve_guests:
  - {name: app1, kind: vm, vmid: 111, address: 10.0.40.111/24, cores: 8, memory: 32G}
  - {name: app2, kind: vm, vmid: 112, address: 10.0.40.112/24, cores: 8, memory: 32G}
pve_ha_guests:
  - {sid: 'vm:111'}
  - {sid: 'vm:112'}
pve_ha_placement:
  - {name: separate, how: apart, guests: ['vm:111', 'vm:112']}
