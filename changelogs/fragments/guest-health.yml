minor_changes:
  - >-
    ``verify.yml`` and the health monitor report a guest that runs on a node without its configuration, as after a partition
    (``stray``). It fails ``verify.yml``. ``site.yml`` and ``upgrade.yml`` only warn.
  - >-
    The health checks warn of a missing replica (``replica``), a disabled or overdue replication job (``stale-replica``), a full
    root volume of a container (``root-volume``), and a missing hook script or cloud-init snippet (``snippet``). Run ``site.yml``
    to update the health monitor.
bugfixes:
  - The health checks list a guest as down until a recovery has started it, also after a failed restore.
  - >-
    The health checks no longer report a flattened clone or an iSCSI LUN with another number as a lost volume, the snapshot files
    of a volume chain as unowned, or the snapshot lock of a container during a backup job as stale.
