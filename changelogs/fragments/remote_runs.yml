---
bugfixes:
  - Migrations - with ``api_host``, ``guest_migrate`` refuses a node on which a recovery keeps newer volumes of the guest. It
    looked for the record of the recovery on the controller, and the migration overwrote those volumes.
  - Inventories - with ``api_host``, ``inventory_info`` no longer returns the DNS search domains of the controller for the node.
