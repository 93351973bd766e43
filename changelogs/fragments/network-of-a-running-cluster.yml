---
minor_changes:
  - pve_cluster - adds, changes and removes the corosync links of a running cluster to match ``pve_cluster_links``, instead of
    failing. The new module ``cluster_links`` does this one link at a time.
bugfixes:
  - node_network_confirm - a change that cuts a corosync link or the connection to Ceph is rolled back, also with ``--limit``.
    ``pve_network_confirm_cluster`` disables this.
  - node_network - refuses to remove an address that corosync or Ceph uses.
  - pve_network - raising the MTU of a running cluster is no longer rolled back.
  - cluster - a host name in ``corosync.conf`` equals the address that it resolves to.
  - node_network - a change is rolled back if a device refuses its MTU.
  - pve_network - cluster members change in the order of the inventory.
