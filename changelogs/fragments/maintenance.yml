---
major_changes:
  - >-
    Reboots, network changes, drains and removals lock the cluster against a second run. ``cluster_gate`` does the same for your
    own playbooks.
breaking_changes:
  - >-
    ``upgrade.yml`` only ends a maintenance that it has begun. If an upgrade with an earlier release was interrupted and left no
    ``back-to`` tag, end its maintenance with ``node_maintenance`` and ``state=absent``.
  - >-
    Warnings of ``pve8to9`` and ``pbs3to4`` about the boot loader, free space and LVM autoactivation stop an upgrade. Fix them,
    or list them in ``pve_upgrade_accept`` or ``pbs_server_upgrade_accept``.
bugfixes:
  - >-
    A drain respects HA rules and the startup order, and brings the guests back if it fails. A node in maintenance counts as
    away for quorum and Ceph.
