---
bugfixes:
  - A migration or drain no longer shuts a container down in vain if its replication job is disabled, and the target still has a
    volume of the same name from before a restore. It is refused beforehand, for a VM as well.
  - The recovery of a node prefers nodes that have the local storage of a VM's cloud-init drive. On others, the VM did not start.
  - A restore no longer stops and replaces an HA guest that it then cannot start, because ``ha-rebalance-on-start`` could move it
    to a node whose recovery is open. It refuses before the first change, unless the guest has ``start`` set to false.
