---
bugfixes:
  - >-
    replication_job - runs no longer fail after a replicated guest has migrated or failed over. If the ``target`` of an existing job
    has neither the guest nor a replica, the module warns instead of failing.
