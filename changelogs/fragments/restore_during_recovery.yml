---
bugfixes:
  - A restore no longer stops and replaces an HA guest that it then cannot start, because ``ha-rebalance-on-start`` could move it
    to a node whose recovery is open. It refuses before the first change, unless the guest has ``start`` set to false.
