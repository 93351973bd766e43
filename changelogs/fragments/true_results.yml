---
bugfixes:
  - The plan marks a certain failure with ``x``, whatever else changes. A problem only becomes a ``?`` if an earlier line changes
    what causes it, and the verdict is then "may fail".
  - A rebuild, a restore, the removal of a guest and ``verify.yml`` no longer advise deleting or overwriting the volumes that a
    recovery keeps on a lost node.
  - While a recovery is open, the plan foresees that a start with ``ha-rebalance-on-start`` is refused. The run refuses it before
    it changes the guest.
  - A recovery, a shutdown, a startup, a drain and the end of a maintenance fail if their goal does not hold at their end, or if
    a node has gone offline meanwhile. A recovery says what it leaves open, and why.
  - The removal of a node no longer purges an OSD whose disk is in another node, and that only has its old place in the CRUSH map.
  - A new guest is refused if a replication job would delete the replicas that an earlier guest with its VMID has left.
  - A recovery also keeps the volumes of a lost node if HA has taken a guest there and back since its last replication.
  - The removal of a guest no longer destroys a volume that a VM uses whose VMID an absent container has in the inventory,
    or the reverse.
  - A drain refuses a stale lock on a guest that it would shut down, before any guest moves.
