---
bugfixes:
  - >-
    All playbooks read and configure the cluster on a member with quorum, and name a node that is cut off instead of calling the
    other nodes offline. If ``site.yml`` cannot reconnect such a node, it postpones the node's changes and applies the rest.
