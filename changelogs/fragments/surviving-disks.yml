---
minor_changes:
  - >-
    node_storage - add ``take_back_from``, which brings back the ZFS pools, volume groups and file systems of a reinstalled node,
    after checking that they were this node's.
  - >-
    ceph_osd - add ``take_back_from``, which starts the OSDs of a reinstalled node with their data, and wipes no disk.
  - ceph_mon - add ``recreate``, which creates a monitor anew if it does not start while the others have quorum.
  - node_facts - report the host that has last used a ZFS pool or a volume group.
  - >-
    pve_preflight - the new check ``storage_device_usable`` stops the run before a node joins, if the ``pve_storage`` role would
    refuse its disks afterwards.
  - rack - add the command ``reinstall``, which gives a machine a new boot disk.
bugfixes:
  - ceph_mon - reset a failed unit before creating the monitor, because systemd refused to start it again.
  - ceph_osd - activate the volume groups and link ``ceph.conf`` before activating an OSD on a new installation.
  - pve_preflight - refuse the disks of purged OSDs before their node joins the cluster.
