---
release_summary: |
  This release is about features that work together. A simulation now plays years of edits, failures and recoveries against the
  playbooks, and most fixes come from it. Some of them prevent the loss of data after a node has failed.

  Read Breaking Changes or ``docs/porting.md``, and run ``validate.yml`` and ``plan.yml`` before ``site.yml``. In particular:

  - If the recovery of a node has not ended, update before you migrate guests or upgrade. Release 0.6.0 could overwrite the newer
    volumes on that node.
  - The preview of a hook could show the content of private files. Check your logs and plan files.
  - A user's groups and the members of an IP set are again exactly what the inventory lists.
breaking_changes:
  - >-
    ``recover.yml`` and ``node_recover`` fail if a guest stays down for a reason that may pass, if old volumes cannot be set aside,
    or if their node loses its quorum. ``recover.yml`` also fails if the named nodes need nothing while another one is offline.
    These runs reported a success that they had not achieved.
  - >-
    A recovery only restores a guest that ``pve_recover_guests`` lists if its backup may not fit, if a newer backup may exist, or
    if its disks may have changed places. The same applies to the start of a guest whose snippet is missing.
  - >-
    ``recover.yml`` and ``verify.yml`` fail if a guest runs on a node that does not have its configuration.
  - >-
    Migrations, drains, reboots, starts and changes to HA are refused if a guest could move to a node whose recovery has not ended,
    because that would overwrite its newer volumes.
  - >-
    Migrations and drains refuse a node that lacks the bridge or the hook script of a running guest, which could not start there.
  - >-
    The removal of a node and ``shutdown.yml`` stop if a node that was off comes back during the run.
  - >-
    ``upgrade.yml`` refuses a kernel that the installed headers cannot follow on a host with DKMS. Reboots are refused while
    ``networking.service`` is disabled, because the host would come back without its network.
  - >-
    A run fails if a removal is held back because its checkout is behind. ``pve_plan_fail`` fails if the preview of a hook ends
    early.
  - >-
    The validation refuses a user property of a dataset whose spelling YAML changes, such as ``0x1F``. Another value was stored.
  - >-
    Two changes of 0.6.0 broke earlier inventories, and are undone. Groups of a user and members of an IP set that the inventory
    does not list are removed, and ``upgrade.yml`` ignores ``pve_plan_fail``.
