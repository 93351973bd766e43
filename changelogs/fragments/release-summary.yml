---
release_summary: |
  This release is about losing a node, and about noticing a broken guest before you need it. One playbook recovers from the loss
  of a node, and the health checks look at every guest. You can now approve the versions of an upgrade and the tasks of your own
  hooks, and manage ZFS datasets and iSCSI logins.

  Read Breaking Changes or ``docs/porting.md``, and run ``validate.yml`` and ``plan.yml`` before ``site.yml``. In particular:

  - Earlier releases could show secrets in URLs and HTTP headers. Check your logs, plan files and gathered inventories.
  - With ``merged``, pools, a user's groups, IP sets and similar lists now keep the members that somebody else has added.
  - ``verify.yml`` and the alerts may report problems that your guests and backups already have.
  - If you use alerts, the first run updates the health monitor, so an approved plan has to be created and approved again.
major_changes:
  - >-
    The new playbook ``recover.yml`` recovers from the loss of a node. It brings the guests back from their newest copies under
    their own VMIDs, takes back a node with a new boot disk together with its storages and OSDs, or removes nodes that never
    return, even without quorum. See ``docs/recovery.md``.
  - >-
    ``verify.yml``, the report and the health monitor check all guests. They name a guest that has lost a volume, lacks a storage,
    bridge or mapping, is down with its node, is off although it should run, is paused after an I/O error, has a stale lock, or
    cannot be started or moved by HA. See ``docs/health.md``.
  - >-
    ``upgrade.yml`` can install exactly the versions that you have approved, or tried on a test cluster. Save them with
    ``--check -e pve_plan_file=FILE``, and install them with ``-e pve_plan_approved=FILE``. See ``docs/upgrade.md``.
  - >-
    ``pve_task_hooks`` with ``plan: true`` take part in the plan. Each of their tasks that would change something is a line with
    its diff, which the approval, ``pve_plan_fail`` and the history include. See ``docs/hooks.md``.
  - >-
    pve_storage - ``pve_storage_datasets`` manages ZFS datasets and their properties, and ``pve_storage_iscsi_logins`` logs the
    nodes in to iSCSI targets with CHAP. See ``docs/datasets.md`` and ``docs/iscsi.md``.
