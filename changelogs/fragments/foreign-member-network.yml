bugfixes:
  - pve_network - A host that belongs to another cluster than ``pve_cluster_name`` now stops the run before the network of any host
    is changed. Before, ``site.yml`` refused it only afterwards, and ``network.yml`` not at all.
