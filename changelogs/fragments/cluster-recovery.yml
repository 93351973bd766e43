---
bugfixes:
  - >-
    All playbooks read and configure the cluster on a member with quorum, and name a node that is cut off instead of calling the
    other nodes offline. If ``site.yml`` cannot reconnect such a node, it postpones the node's changes and applies the rest.
  - >-
    ``recover.yml`` brings the storages and guests of a reinstalled node back as soon as Ceph's data is available, and says that
    Ceph is still recovering. If that recovery is unfinished, ``site.yml`` says that a refused disk holds the node's data.
  - >-
    node_maintenance - names a stopped or failed ``pve-ha-lrm``, and a cluster without an HA manager, instead of waiting for them.
  - >-
    ``recover.yml`` takes a node back into a cluster with a QDevice, which votes for the node afterwards. ``site.yml`` sets the
    QDevice up again if any node is not registered with it.
  - cluster_qdevice - starts ``corosync-qdevice`` on all nodes if ``pvecm qdevice setup`` tries that too early and fails.
  - cluster_qdevice - only warns of an offline node in check mode.
  - >-
    The removal of a node takes the address of its monitor out of ``mon_host``, also if the monitor has left Ceph's map before.
    Its preview names the pools that stay degraded, and a refusal names the blocked pools with the command for each.
minor_changes:
  - >-
    With ``PG_DEGRADED`` in ``pve_ceph_health_accept``, a pool with more copies than hosts is a warning instead of an error, so
    ``site.yml`` works while a lost node awaits its replacement. The removal of a node prints this edit, and validates the result
    of its edits.
  - ceph_health - ``until=available`` only waits until Ceph serves its data, and warns of the other health checks.
