---
argument_specs:
  main:
    short_description: Deploy and manage Ceph
    description:
      - Installs Ceph and manages its daemons, OSDs, pools and file systems. Without C(pve_ceph_mons), no Ceph cluster is
        deployed.
      - Also adds storages on external Ceph clusters.
    options:
      pve_ceph_members:
        type: list
        elements: str
        description: >-
          Inventory names of all cluster nodes, in order. The playbooks pass the whole group, regardless of C(--limit).
          Defaults to the hosts of the play.
      pve_ceph_mons:
        type: list
        elements: str
        default: []
        description: Inventory names of the hosts that run a monitor. Use an odd number, at least three.
      pve_ceph_mgrs:
        type: list
        elements: str
        description: Inventory names of the hosts that run a manager. Defaults to C(pve_ceph_mons).
      pve_ceph_mds:
        type: list
        elements: str
        default: []
        description: Inventory names of the hosts that run a metadata server. Use at least two for CephFS.
      pve_ceph_mons_remove:
        type: list
        elements: str
        default: []
        description: Inventory names of the hosts whose monitor is removed. The remaining monitors must keep quorum.
      pve_ceph_mgrs_remove:
        type: list
        elements: str
        default: []
        description: Inventory names of the hosts whose manager is removed. At least one manager must remain.
      pve_ceph_mds_remove:
        type: list
        elements: str
        default: []
        description: Inventory names of the hosts whose metadata server is removed.
      pve_ceph_release: &release
        type: str
        choices: [quincy, reef, squid, tentacle, umbrella]
        description: >-
          Ceph release. Proxmox VE 8 supports V(quincy), V(reef) and V(squid). Proxmox VE 9 supports V(squid), V(tentacle)
          and, from 9.3, V(umbrella). Defaults to the installed release. A new cluster gets the release in
          C(pve_ceph_repository_url). Otherwise, it gets V(tentacle) on Proxmox VE 9.2 and later, and V(squid) on earlier
          releases. Only C(ceph_upgrade.yml) changes an installed release. With a release that this collection does not know,
          the repositories are left as they are.
      pve_ceph_repository:
        type: str
        choices: [enterprise, no-subscription, test, manual]
        description: >-
          Ceph repository to enable. V(manual) leaves the APT sources alone. Defaults to the choice in C(pve_host_repository).
      pve_ceph_repository_url:
        type: str
        description: Repository URL of a mirror. Defaults to the official repository.
      pve_ceph_keyring:
        type: path
        description: Path of the repository keyring on the nodes. Defaults to the keyring of the Proxmox VE repository.
      pve_ceph_network:
        type: str
        description: >-
          Public network of Ceph, such as C(192.0.2.0/24). It cannot be changed later. Defaults to the network with the
          C(ceph_public) purpose in C(pve_networks).
      pve_ceph_cluster_network:
        type: str
        description: >-
          Network for replication between OSDs. Defaults to the network with the C(ceph_cluster) purpose, or the public
          network.
      pve_ceph_size:  # generated
        type: int
        description: Number of copies in new pools that do not set C(size). The default is 3.
      pve_ceph_min_size:  # generated
        type: int
        description: Number of copies that a new pool needs for I/O, unless it sets C(min_size). The default is 2.
      pve_ceph_osds:
        type: list
        elements: dict
        default: []
        description: Disks of this host to use as OSDs. See the M(baremetal.proxmox.ceph_osd) module.
        options:
          device:
            type: str
            required: true
            description: Disk by its /dev/disk/by-id or /dev/disk/by-path name.
          db_device:
            type: str
            description: Faster disk for the OSD database (DB).
          db_size:
            type: float
            description: Size of the DB in GiB.
          wal_device:
            type: str
            description: Faster disk for the write-ahead log (WAL).
          wal_size:
            type: float
            description: Size of the WAL in GiB.
          device_class:
            type: str
            description: CRUSH device class. Ceph detects C(hdd), C(ssd) and C(nvme) by itself.
          encrypted:
            type: bool
            description: Encrypt the OSD.
          osds_per_device:
            type: int
            description: Number of OSDs to create on the disk.
          wipe:
            type: bool
            description: Wipe the disk first. Requires C(-e ceph_allow_wipe=true).
          wipe_fsids:
            type: list
            elements: str
            description: FSIDs of old Ceph clusters whose data C(wipe) may destroy, also on the DB and WAL devices of this entry.
          crush_location:
            type: dict
            description: CRUSH location by bucket type, such as C(rack), if it differs from the host's location.
          replaces:
            type: list
            elements: int
            description: IDs of the failed OSDs that this disk replaces.
      pve_ceph_osds_remove:
        type: list
        elements: str
        default: []
        description: Disks of this host whose OSDs are drained and destroyed. Use the same names as in C(pve_ceph_osds).
      pve_ceph_osds_timeout:
        type: int
        default: 900
        description: Seconds to wait until the OSDs of a node are up and in.
      pve_ceph_drain_timeout:
        type: int
        default: 86400
        description: Seconds to wait until the OSDs to be removed are drained.
      ceph_allow_wipe:
        type: bool
        description: Allow this run to wipe disks marked with C(wipe). Set it with C(-e), never in the inventory.
      pve_ceph_timeout:  # generated
        type: int
        default: 300
        description: Time limit in seconds for all work on a monitor, manager or metadata server, including the wait for
          Ceph, and for an object gateway to answer.
      pve_ceph_crush_rules:
        type: list
        elements: dict
        description: CRUSH rules, in the same format as the C(config) option of the M(baremetal.proxmox.ceph_crush_rule)
          module.
      pve_ceph_pools:
        type: list
        elements: dict
        description: Ceph pools, in the same format as the C(config) option of the M(baremetal.proxmox.ceph_pool) module.
      pve_ceph_pools_state:
        type: str
        choices: [merged, replaced, overridden]
        default: merged
        description: >-
          How the list of pools is applied. V(merged) creates and updates pools. V(replaced) also resets omitted options to
          their defaults, and V(overridden) also removes unlisted pools. You must confirm each removal in
          C(pve_ceph_pools_remove).
      pve_ceph_pools_remove:
        type: list
        elements: str
        default: []
        description: Names of the pools to remove, including all their data.
      pve_ceph_filesystems:
        type: list
        elements: dict
        description: CephFS file systems, in the same format as the C(config) option of the M(baremetal.proxmox.ceph_fs)
          module.
      pve_ceph_filesystems_remove:
        type: list
        elements: str
        default: []
        description: Names of the file systems to remove, including all their data.
      pve_ceph_rgw:
        type: list
        elements: str
        default: []
        description: Inventory names of the hosts that run an object gateway (RADOS Gateway) for S3.
      pve_ceph_rgw_remove:
        type: list
        elements: str
        default: []
        description: Inventory names of the hosts whose object gateway is removed. The data is kept.
      pve_ceph_rgw_address:  # generated
        type: str
        description: IPv4 address that the object gateways share. One holds it, and another takes over if that one fails.
          Its last octet is the VRRP router ID. Each machine needs its own address in the same network.
      pve_ceph_rgw_port:  # generated
        type: int
        default: 7480
        description: TCP port of the object gateway for HTTPS.
      pve_ceph_rgw_memory:  # generated
        type: str
        default: 2G
        description: Maximum memory of the object gateway. The number of simultaneous transfers depends on it.
      pve_ceph_rgw_certificate:  # generated
        type: str
        description: Certificate of the object gateway in PEM format, followed by its chain. The default is that of its
          Proxmox VE node.
      pve_ceph_rgw_key:  # generated
        type: str
        no_log: true
        description: Private key of C(pve_ceph_rgw_certificate) in PEM format, without a passphrase.
      pve_ceph_rgw_users:
        type: list
        elements: dict
        description: S3 users, in the same format as the C(config) option of the M(baremetal.proxmox.ceph_rgw_user) module.
      pve_ceph_rgw_buckets:
        type: list
        elements: dict
        description: S3 buckets, in the same format as the C(config) option of the M(baremetal.proxmox.ceph_rgw_bucket)
          module.
      pve_ceph_settings:
        type: list
        elements: dict
        description: Ceph settings, in the same format as the C(config) option of the M(baremetal.proxmox.ceph_config) module.
      pve_ceph_flags:
        type: dict
        description: OSD flags by name, such as C(noout), each V(true) or V(false). Other flags are left alone.
      pve_ceph_mgr_modules:
        type: list
        elements: dict
        description: Manager modules. See the M(baremetal.proxmox.ceph_mgr_module) module.
      pve_ceph_health_accept: &accept
        type: list
        elements: str
        default: []
        description: Health checks to ignore, such as C(OSDMAP_FLAGS).
      pve_ceph_health_timeout: &timeout
        type: int
        default: 600
        description: Seconds to wait for Ceph to become healthy.
      pve_ceph_external:
        type: list
        elements: dict
        default: []
        description: Storages on external Ceph clusters.
        options:
          storage:
            type: str
            required: true
            description: Storage ID.
          type:
            type: str
            required: true
            choices: [rbd, cephfs]
            description: Storage type.
          monhost:
            type: list
            elements: str
            required: true
            description: Monitor addresses.
          username:
            type: str
            description: Ceph user, without the prefix C(client.). Defaults to C(admin).
          keyring:
            type: str
            no_log: true
            description: >-
              Credentials of the user. For V(rbd), this is the content of a keyring file. For V(cephfs), it is only the key.
          conf:
            type: str
            no_log: true
            description: >-
              Content of a C(ceph.conf) for this storage, if the external cluster needs special settings. Only for V(rbd).
          pool:
            type: str
            description: RBD pool. Defaults to C(rbd).
          data_pool:
            type: str
            description: Erasure-coded pool for RBD data.
          namespace:
            type: str
            description: RBD namespace.
          krbd:
            type: bool
            description: Access RBD images through the kernel driver.
          fs_name:
            type: str
            description: Name of the CephFS.
          subdir:
            type: str
            description: CephFS directory to mount.
          fuse:
            type: bool
            description: Mount CephFS through FUSE instead of the kernel client.
          options:
            type: str
            description: Mount options.
          content:
            type: list
            elements: str
            description: Content types.
          nodes:
            type: list
            elements: str
            description: Nodes that use the storage. Defaults to all nodes.
          prune_backups:
            type: dict
            description: Backup retention.
          disable:
            type: bool
            description: Disable the storage.
  upgrade:
    short_description: Upgrade Ceph to another release
    description:
      - Run it on all nodes at once. It also uses the variables of the main entry point for repositories and object gateways.
    options:
      pve_ceph_release: *release
      pve_ceph_health_accept: *accept
      pve_ceph_health_timeout: *timeout
  health:
    short_description: Wait until Ceph is healthy
    description:
      - For other roles, to run before and after they restart a node or its services.
    options:
      pve_ceph_mons:
        type: list
        elements: str
        default: []
        description: Inventory names of the hosts that run a monitor. Without monitors, there is nothing to wait for.
      pve_ceph_health_accept: *accept
      pve_ceph_health_timeout: *timeout
