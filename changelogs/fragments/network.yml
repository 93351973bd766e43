---
minor_changes:
  - >-
    pve_cluster - a single node without ``pve_cluster_name`` stays standalone.
  - >-
    pve_network - accepts a gateway outside of a /32, and one address on several ports of a routed mesh.
  - >-
    sdn, pve_sdn - manage and gather fabrics with their nodes, IPAM plugins and DNS plugins.
breaking_changes:
  - >-
    pve_cluster - changes the corosync links of a running cluster to match ``pve_cluster_links``, instead of failing. Check that
    the variable lists every link that you want to keep.
  - >-
    Listed firewall rules are enabled. Set ``enable: false`` on those that have to stay off.
  - >-
    pve_network - rolls back a change that cuts a corosync link or Ceph, unless ``pve_network_confirm_cluster`` is ``false``. HA
    is disarmed during a change. After an interrupted run, run it again to arm HA.
bugfixes:
  - >-
    pve_network - keeps ``allow-hotplug``, the order of commands, and the unchanged lines of hand-written stanzas.
  - >-
    pve_gather - resolves host names in corosync links, and gives the reason for each interface that it leaves out.
  - >-
    pve_network - refuses to remove an address that corosync or Ceph uses, and can raise the MTU of a running cluster.
  - >-
    sdn - releases its lock, which blocked all later SDN changes, and fails if a node cannot reload its network.
