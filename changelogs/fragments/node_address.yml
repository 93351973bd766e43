---
bugfixes:
  - >-
    pve_network, pve_host - after a change of a node's management address, the other nodes kept using the old one, so that API
    calls, migrations and replication to the node failed. The run now restarts ``pve-cluster`` on the node before the old address
    goes, and renews its certificate. ``verify.yml`` names a node in that state, and ``site.yml`` repairs it. It also renews a
    certificate from the cluster's CA that lacks the node's address, which changes its fingerprint.
  - packages - an error of dpkg names the package and the cause, also if many packages were installed after it.
