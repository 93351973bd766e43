---
# Five machines with Ceph; names with capitals and other words for true.
pve:
  hosts:
    Node1: {ansible_host: 192.0.2.11}
    Node2: {ansible_host: 192.0.2.12}
    Node3: {ansible_host: 192.0.2.13}
    Node4: {ansible_host: 192.0.2.14}
    Node5: {ansible_host: 192.0.2.15}
  vars:
    pve_cluster_name: ceph
    pve_cluster_timeout: "600"
    pve_networks:
      management: {cidr: 192.0.2.0/24, purposes: [management, ceph_public]}
    pve_ceph_release: reef
    pve_ceph_repository: manual
    pve_ceph_mons: [Node1, Node3, Node5]
    pve_ceph_mgrs: [Node1, Node2]
    pve_ceph_mds: [Node2, Node4]
    pve_ceph_mons_remove: [Node2]
    pve_ceph_osds:
      - {device: /dev/disk/by-id/ata-A, db_device: /dev/disk/by-id/nvme-F, db_size: 60, encrypted: "yes"}
      - {device: /dev/disk/by-id/ata-B, db_device: /dev/disk/by-id/nvme-F, wal_device: /dev/disk/by-path/pci-0000:01:00.0-nvme-1}
      - {device: /dev/disk/by-id/nvme-G, osds_per_device: 2, device_class: nvme, crush_location: {rack: r1}}
    pve_ceph_osds_remove: [/dev/disk/by-id/ata-Z]
    pve_ceph_crush_rules: [{name: fast, type: replicated, failure_domain: host, device_class: nvme}]
    pve_ceph_pools:
      - {name: vm, size: 5, crush_rule: fast}
      - {name: bulk, crush_rule: fast, erasure_coding: {k: 3, m: 2, device_class: nvme}}
      - {name: .mgr, crush_rule: fast}
      - {name: cephfs_data, crush_rule: fast}
      - {name: cephfs_metadata, crush_rule: fast}
      - {name: elsewhere, size: 6, crush_rule: made_by_hand}
    pve_ceph_pools_remove: [old]
    pve_ceph_filesystems: [{name: cephfs}]
    pve_ceph_rgw: [Node1, Node2]
    pve_ceph_rgw_address: 192.0.2.100
    pve_ceph_rgw_users: [{name: backup, quota: 500G, secret_file: /etc/pve/priv/s3-backup}]
    pve_ceph_rgw_buckets: [{name: pbs, owner: backup}]
    pve_ceph_health_accept: [OSDMAP_FLAGS]
    pve_ceph_external:
      - {storage: far, type: rbd, monhost: [192.0.2.99], pool: pve, keyring: "[client.pve] key = AQ==", conf: "[global]"}
    pve_storage_definitions:
      - {storage: ceph-vm, type: rbd, pool: vm, content: "images,rootdir", krbd: "on"}
      - {storage: cephfs, type: cephfs, content: [iso, vztmpl]}
