---
bugfixes:
  - The plan and ``site.yml`` no longer warn that a node does not exist if the same run adds it to the cluster.
