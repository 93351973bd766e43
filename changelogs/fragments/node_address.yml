---
bugfixes:
  - >-
    pve_network, pve_host - after a change of a node's management address, the other nodes kept using the old one, so that API
    calls, migrations and replication to the node failed. The run now restarts ``pve-cluster`` on the node before the old address
    goes, and renews its certificate. ``verify.yml`` names a node in that state, and ``site.yml`` repairs it.
