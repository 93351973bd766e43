---
bugfixes:
  - >-
    node_maintenance, pve_upgrade - wait until the HA manager has finished moving and starting guests. A guest that it still
    counted on two nodes stopped the upgrade after one node if the guest had an ``apart`` rule.
  - >-
    cluster_power - also shut down a guest that the HA manager starts or moves just before it releases its resources.
  - >-
    guest_migrate - the migration of an HA guest ends when it runs on its new node, and fails if the HA manager moves it on.
    If the HA manager has given it up, the module fails after two minutes instead of at its ``timeout``.
  - >-
    guest_migrate, vm, container - wait until the HA manager takes requests for a guest that is moving, new to it or frozen. It
    dropped the shutdown or migration, and a container that was between two nodes or about to start counted as stopped.
  - >-
    guest_migrate, node_maintenance, pve_upgrade - fail if the HA manager cannot start a guest that has moved, and warn if it has
    given up the return of one. The guests that were shut down for a maintenance start even if the return of an HA guest fails.
  - >-
    guest_restore - stop a guest that the HA manager is about to start before it is replaced. Proxmox VE refused the restore.
  - >-
    guest_restore, vm, container - follow a guest that the HA manager moves to another node while it starts or stops.
  - >-
    vm, container, pve_gather - find a guest that migrates while the guests are read. It was missing from a gathered inventory,
    and a run failed because its VMID was in use.
