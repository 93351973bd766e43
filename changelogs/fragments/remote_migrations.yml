---
bugfixes:
  - Migrations - with ``api_host``, ``guest_migrate`` refuses a node on which a recovery keeps newer volumes of the guest. It
    looked for the record of the recovery on the controller, and the migration overwrote those volumes.
