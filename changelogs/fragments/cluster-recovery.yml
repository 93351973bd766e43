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
minor_changes:
  - ceph_health - ``until=available`` only waits until Ceph serves its data, and warns of the other health checks.
