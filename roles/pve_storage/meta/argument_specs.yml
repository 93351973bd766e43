---
argument_specs:
  main:
    short_description: Manage storages
    description:
      - Manages the storage definitions of a cluster. The data on a storage is never removed.
    options:
      pve_storage_definitions:
        type: list
        elements: dict
        description: Storage definitions, in the same format as the C(config) option of the M(baremetal.proxmox.storage)
          module.
      pve_storage_local:
        type: list
        elements: dict
        default: []
        description: >-
          ZFS pools, volume groups and file systems to create on empty disks of this node, in the same format as the C(config)
          option of the M(baremetal.proxmox.node_storage) module. Each entry becomes a cluster storage that is restricted to
          the nodes that define it.
        options:
          name:
            type: str
            required: true
            description: Name of the storage, and of the pool, volume group or file system.
          devices:
            type: list
            elements: str
            required: true
            description: Disks as C(/dev/disk/by-id/…). Only ZFS and Btrfs support more than one disk.
          type:
            type: str
            required: true
            choices: [zfs, lvmthin, lvm, ext4, xfs, btrfs]
            description: What to create.
          raidlevel:
            type: str
            choices: [single, mirror, raid10, raidz, raidz2, raidz3, draid, draid2, draid3]
            description: >-
              RAID level of a ZFS pool or Btrfs file system. Btrfs only supports the first three choices. Defaults to V(single).
          vdevs:
            type: int
            description: >-
              Number of mirror or RAIDZ vdevs. C(devices) is split into this many groups of equal size. Defaults to V(1).
          draid:
            type: dict
            description: Layout of a dRAID pool.
            options:
              data:
                type: int
                description: Number of data disks in each redundancy group.
              spares:
                type: int
                description: Number of distributed spares.
          ashift:
            type: int
            description: Sector size of the ZFS pool, as a power of two. For example, V(12) means 4 KiB sectors.
          compression:
            type: str
            choices: ['on', 'off', gzip, lz4, lzjb, zle, zstd]
            description: Compression of a ZFS pool.
          log:
            type: list
            elements: str
            description: Log devices (SLOG) of a ZFS pool. Multiple devices are mirrored.
          cache:
            type: list
            elements: str
            description: Cache devices (L2ARC) of a ZFS pool. Remove failed cache devices with C(zpool remove).
          special:
            type: list
            elements: str
            description: Disks for the metadata of a ZFS pool. They must be as redundant as the data vdevs, and cannot be removed.
          replace_healthy:
            type: bool
            default: false
            description: Whether to also replace disks of a ZFS pool that have not failed.
      pve_storage_allow_import:  # generated
        type: list
        elements: str
        default: []
        description: Names of ZFS pools to import if they are on the listed disks. Without this, such disks are refused.
          A pool that another host or an earlier installation has not exported also needs C(pve_storage_force_import).
      pve_storage_force_import:  # generated
        type: list
        elements: str
        default: []
        description: Names of ZFS pools to import even if another host has not exported them. Includes
          C(pve_storage_allow_import). If that host still uses the pool, the import destroys it.
      pve_storage_allow_extend:  # generated
        type: list
        elements: str
        default: []
        description: Names of ZFS pools that get the additional empty disks in C(pve_storage_local), as further disks of
          a mirror, as further vdevs, or as a special vdev. A new vdev has the level and width of the others. Adding it
          cannot be undone.
      pve_storage_datasets:
        type: list
        elements: dict
        default: []
        version_added: 0.6.0
        description: >-
          ZFS datasets of this node, in any of its pools. Datasets and properties that are not listed stay as they are.
        options:
          name:
            type: str
            required: true
            description: Full name, such as V(tank/media). Missing parents are created.
          properties:
            type: dict
            description: >-
              Native and user properties with the values of C(zfs set). V(null) makes the dataset inherit a property, or resets
              it if it cannot be inherited. A dataset with C(volsize) is a volume.
          state:
            type: str
            choices: [present, absent]
            default: present
            description: V(absent) destroys the dataset and its snapshots, if O(pve_storage_datasets_remove) lists it.
      pve_storage_datasets_remove:  # generated
        type: list
        elements: str
        default: []
        description: Absent datasets of C(pve_storage_datasets) that may be destroyed with their data and snapshots. One
          that is in use, such as by a datastore, is refused.
        version_added: 0.6.0
      pve_storage_iscsi_logins:
        type: list
        elements: dict
        default: []
        version_added: 0.6.0
        description: iSCSI targets that this node logs in to, now and at every boot. Targets that are not listed stay as they are.
        options:
          target:
            type: str
            required: true
            description: Name of the target, such as V(iqn.2026-01.org.example:san).
          portals:
            type: list
            elements: str
            description: IP addresses of the target, each with an optional port. Required unless the login is absent.
          username:
            type: str
            description: CHAP user of this node. Without it, credentials that the role has not set are left alone.
          password:
            type: str
            no_log: true
            description: CHAP secret of this node. If omitted, the node keeps the secret that it has for that user.
          target_username:
            type: str
            description: CHAP user with which the target has to authenticate itself (mutual CHAP).
          target_password:
            type: str
            no_log: true
            description: CHAP secret of the target. If omitted, the node keeps the secret that it has for that user.
          state:
            type: str
            choices: [present, absent]
            default: present
            description: V(absent) logs out of all portals and deletes their records, unless a storage or a disk is in use.
      pve_storage_shared:
        type: list
        elements: dict
        default: []
        description: >-
          Volume groups on LUNs of a SAN, in the same format as the C(config) option of the
          M(baremetal.proxmox.storage_shared_lvm) module. Each entry becomes a shared storage on all nodes.
        options:
          name:
            type: str
            required: true
            description: Name of the storage.
          wwid:
            type: str
            required: true
            description: WWID of the LUN. The LUN must either be empty or already contain the volume group.
          vgname:
            type: str
            description: Name of the volume group. Defaults to C(name).
      pve_storage_state:
        type: str
        choices: [merged, replaced, overridden, deleted]
        default: merged
        description: >-
          How the list is applied. V(merged) adds and updates items. V(replaced) also resets omitted options to their
          defaults, and V(overridden) also removes unlisted items. V(deleted) removes the listed items. Storages that a guest
          uses or that another variable defines are always kept.
      pve_storage_multipath:
        type: list
        elements: dict
        description: Multipath LUNs, in the same format as the C(config) option of the M(baremetal.proxmox.multipath_lun)
          module.
