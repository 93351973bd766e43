bugfixes:
  - pve_network - a member of a cluster other than ``pve_cluster_name`` stops the run before its network is changed.
    ``site.yml`` refused it only afterwards, and ``network.yml`` not at all.
