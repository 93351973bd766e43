---
minor_changes:
  - >-
    The validation, the plan and the modules warn of HA guests that cannot be recovered, replication and backup jobs that would fail,
    VLANs that a bridge does not carry, and CRUSH rules that stop the autoscaler. See ``docs/together.md``.
  - With the state ``merged``, modules warn if a dict, such as ``migration``, or a network interface loses a setting that it omits.
  - A gathered inventory has the pool ``.mgr`` and those of CephFS if they do not use the default CRUSH rule.
bugfixes:
  - ceph_pool - a listed ``.mgr`` that does not exist yet is postponed, instead of being created as a pool for guests.
