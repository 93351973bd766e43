---
breaking_changes:
  - Backup, prune and sync jobs cannot remove each other's backups unnoticed. A run refuses a job or a storage retention that
    would, and ``verify.yml`` fails for existing ones. Give the jobs the retention that the message prints, or separate storages
    or namespaces.
  - A backup job covers the guests that it selects. A run refuses a job whose storage or ``node`` leaves some out, and
    ``guest_migrate`` refuses to move a listed guest away from its only job. Extend the storage, or set or remove ``node``.
  - A sync job with ``remove_vanished`` cannot wipe the last copy. It is refused if its source is empty and its target is not, or
    if that cannot be read. Create it without ``remove_vanished`` first.
