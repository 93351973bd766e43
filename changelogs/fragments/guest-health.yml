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
  - >-
    ``node_datasets`` no longer destroys or moves a dataset that holds the EFI, TPM or memory state of a VM under a path of the host.
  - >-
    ``upgrade.yml`` gives installed kernel headers the version of their kernel, also if the approved plan does not list them. If a
    hold, a pin or the repository keeps them back, and the host has DKMS, it stops before the first drain.
  - >-
    An iSCSI session only counts as a login in the state ``LOGGED_IN``. The login service keeps trying until then. The next
    ``site.yml`` updates its program.
