minor_changes:
  - guest_backup, guest_drill, guest_migrate, guest_restore, guest_rollback - ``guests`` accepts plain VMIDs, such as
    ``[110, 120]``. For these, ``guest_migrate`` has the new option ``node``, and ``guest_rollback`` has ``snapshot``.
  - pve_gather - ``pve_gather_project_from`` is enough to generate a project with ``new.yml`` or ``gather.yml``. It takes the
    URL of the collection, and writes to ``rack`` by default.
  - pve_validate - An entry of ``pve_untracked`` without a known kind causes a warning.
  - The output of a run, the plan and the history name objects in Proxmox's terms, such as ``Ceph setting`` instead of
    ``ceph_config``, and call the watch the health monitor. Plan files and the results of modules keep their words.
bugfixes:
  - history - An ad hoc command records its result, instead of staying ``unfinished``.
