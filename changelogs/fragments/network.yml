---
minor_changes:
  - >-
    pve_cluster - ``pve_cluster_qdevice`` gives a cluster with an even number of nodes another vote.
  - >-
    pve_cluster - a single node without ``pve_cluster_name`` stays standalone.
  - >-
    pve_network - accepts a gateway outside of a /32, and one address on several ports of a routed mesh.
  - >-
    sdn, pve_sdn - manage and gather fabrics with their nodes, IPAM plugins and DNS plugins.
breaking_changes:
  - >-
    pve_cluster - changes the corosync links of a running cluster to match ``pve_cluster_links``, instead of failing. Check
    that the variable lists every link that you want to keep.
  - >-
    Listed firewall rules are enabled. Set ``enable: false`` on those that have to stay off.
bugfixes:
  - >-
    pve_network - keeps ``allow-hotplug``, the order of commands, and the unchanged lines of hand-written stanzas.
  - >-
    pve_gather - resolves host names in corosync links, and gives the reason for each interface that it leaves out.
  - >-
    pve_gather - leaves out, with a note, names of removed nodes and other settings of a cluster that would fail validation.
  - >-
    pve_network - rolls back a change that cuts corosync or Ceph, refuses to remove their addresses, and can raise the MTU
    of a running cluster.
  - >-
    sdn - releases its lock, which blocked all later SDN changes, and fails if a node cannot reload its network.
