---
minor_changes:
  - >-
    ``node_recover`` returns ``down`` for each guest, ``unnamed`` with the offline nodes that no recovery has named, and
    ``unfinished`` if it fails at its end. ``node_info`` has the new group ``strays``.
  - >-
    ``recover.yml`` offers to start a VM without its EFI or TPM state if its backup does not fit.
bugfixes:
  - >-
    **Data loss.** Migrations, drains and ``upgrade.yml`` ran the replication jobs that a recovery had paused, and overwrote the
    newer volumes on the returned node. They now refuse that node until ``recover.yml`` has run again, and so do reboots, starts
    and settings that could make HA move a guest there.
  - >-
    **Data loss.** After a failed restore, the clean-up could delete a guest's surviving disk if its storage was inactive for a
    moment. A recovery also names a shared volume that is missing, instead of silently restoring it.
  - >-
    A recovery exchanged the disks of a guest whose volumes Proxmox VE had renumbered since its backup. If two storages named the
    same ZFS dataset, it renamed the restored volume.
  - >-
    ``recover.yml`` fails while a returned node runs guests without their configurations. It only calls a node off if its BMC does,
    and never advises turning off a node that has quorum.
  - >-
    ``recover.yml`` fails at its end if a guest stays down for a reason that may pass, or if old volumes cannot be set aside. It
    shows the line of each guest first, and names the guests that stay down and the offline nodes that it was not asked about.
  - >-
    ``recover.yml`` and ``node_remove`` wait for the stale RBD watchers of a dead node. In a recovery, a watcher on another node
    only holds back its own guest.
  - >-
    ``recover.yml`` rescues a stopped HA guest from a node that has died in maintenance, keeps HA from returning guests too early
    after a shutdown, and works when only some of the named nodes are back. It deletes old cloud-init drives that would block a
    migration.
  - >-
    The preview of a recovery names backup storages that are disabled or limited to the lost node, and a ``next-id`` option that
    forbids a restore. It no longer promises to rescue an HA guest without any copy.
