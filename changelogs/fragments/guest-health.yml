---
major_changes:
  - >-
    ``verify.yml``, the report and the health monitor check all guests. They name a guest that has lost a volume, lacks a storage,
    bridge or mapping, is down with its node, is off although it should run, is paused after an I/O error, has a stale lock, or
    cannot be started or moved by HA. Volumes that no guest owns are listed as a note.
minor_changes:
  - >-
    The health checks find a directory storage on a missing mount, unconfigured packages, a changed SSH host key, and nodes with
    different versions. They say why a storage is inactive, once for all nodes.
  - "``verify.yml`` also shows its warnings when it fails."
  - node_info - ``gather`` accepts ``health``, which adds the data for the new health checks.
breaking_changes:
  - >-
    ``verify.yml`` and ``accept.yml`` fail for a missing volume, a paused VM, a directory storage on a missing mount, a changed SSH
    host key, and a guest with ``running: true`` that has crashed or failed to start. ``site.yml`` and ``upgrade.yml`` only fail if
    such a guest is paused or off.
