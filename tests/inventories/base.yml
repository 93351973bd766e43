---
# The inventory that the cases in bad.yml change: three machines in which everything is used.
all:
  children:
    pve:
      hosts:
        pve1: {ansible_host: 192.0.2.11, cluster_address: 198.51.100.11, storage_address: 203.0.113.11}
        pve2: {ansible_host: 192.0.2.12, cluster_address: 198.51.100.12, storage_address: 203.0.113.12}
        pve3: {ansible_host: 192.0.2.13, cluster_address: 198.51.100.13, storage_address: 203.0.113.13}
      vars:
        # nothing listens there, and nobody is to try
        ansible_connection: ssh
        ansible_port: 1
        pve_cluster_name: prod
        pve_cluster_links:
          - {number: 0, address: "{{ cluster_address }}"}
          - {number: 1, address: "{{ ansible_host }}", priority: 10}
        pve_validate_known: {corosync-beside-migration: The cases with HA are about other things}
        pve_networks:
          management: {cidr: 192.0.2.0/24, gateway: 192.0.2.1, purposes: [management]}
          cluster: {cidr: 198.51.100.0/24, purposes: [cluster]}
          storage: {cidr: 203.0.113.0/24, mtu: 9000, vlan: 30, purposes: [storage, ceph_public, ceph_cluster]}
        pve_network_interfaces:
          - {name: eno1}
          - {name: eno2, addresses: ["{{ cluster_address }}/24"]}
          - {name: eno3, mtu: 9000}
          - {name: eno4, mtu: 9000}
          - {name: bond0, type: bond, slaves: [eno3, eno4], bond_mode: 802.3ad, mtu: 9000}
          - {name: bond0.30, type: vlan, addresses: ["{{ storage_address }}/24"]}
          - name: vmbr0
            type: bridge
            bridge_ports: [eno1]
            bridge_vlan_aware: true
            bridge_vids: 2-4094
            addresses: ["{{ ansible_host }}/24"]
            gateway: 192.0.2.1
        pve_ceph_mons: [pve1, pve2, pve3]
        pve_ceph_osds:
          - {device: /dev/disk/by-id/nvme-one, db_device: /dev/disk/by-id/nvme-fast}
          - {device: /dev/disk/by-path/pci-0000:01:00.0-nvme-1}
        pve_storage_definitions:
          - {storage: nas, type: nfs, server: 192.0.2.20, export: /export/pve, content: [iso, images], nodes: [pve1, pve2]}
          - {storage: backup, type: dir, path: /srv/backup, content: [backup], prune_backups: {keep_daily: 7}}
