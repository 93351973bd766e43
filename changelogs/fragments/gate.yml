---
minor_changes:
  - Reboots, network changes, drains and removals lock the cluster, and a second run is refused. The new module ``cluster_gate``
    offers the same to your own playbooks.
  - node_maintenance - records the maintenance in the cluster, with the new options ``reason`` and ``temporary``.
  - verify.yml - fails while HA is disarmed.
bugfixes:
  - node_maintenance - a node in maintenance counts as away for quorum and Ceph, and takes no guests of another node.
  - upgrade.yml - no longer ends a maintenance that an administrator has begun. If an upgrade with an earlier release was
    interrupted and has left no ``back-to`` tag, end its maintenance with ``node_maintenance`` and ``state=absent``.
  - upgrade.yml - finishes half-configured packages after a power cut, and reboots the node before its guests return.
  - node_upgrade - warnings of ``pve8to9`` and ``pbs3to4`` about the boot loader, free space and LVM autoactivation stop the
    upgrade unless they are accepted, and keep their repair commands.
  - pve_host - asks quorum and Ceph of the live cluster before a reboot.
  - node_storage - completes an interrupted replacement of a boot disk.
  - sdn - fails if a node that is online cannot reload its network.
