---
bugfixes:
  - >-
    ``restore.yml``: after a restore had failed, another host could repeat it in the same run. The guest's replication jobs then
    stayed disabled.
  - >-
    The plan names a guest that a killed backup has left locked, or that cannot start or get other HA settings
    because it is in the HA state ``error``. The run refuses these changes before it makes those of other guests.
  - >-
    If a rebuild took over the lock of a killed run, the changes that the task had made before were missing from its result.
  - >-
    ``recover.yml`` reports the removal of a stale lock as a change. A guest of which no copy has survived no longer keeps the
    record of the loss open.
  - >-
    ``recover.yml`` drops a pending disk or ISO image that the guest's new node does not have. The guest did not start with it.
  - >-
    If a recovered guest fails to start, ``recover.yml`` still says which copy it has, and what could not be saved.
  - >-
    Migrations and drains warn if a replicated guest goes to a full storage, or if those of its disks that have no replica there
    may not fit.
  - >-
    ``recover.yml`` with ``pve_recover_remove``, and ``node_remove``, no longer remove a node that has come back during the run.
    The recovery removed it together with the guests that ran there.
  - >-
    Restores, drills and recoveries report it as a change if they start a guest, or resume its replication, after an interrupted
    restore.
  - >-
    ``recover.yml`` says so if it has to run again for a node, because one of its guests waits for the recovery of another node.
  - >-
    ``shutdown.yml`` stops if a node that was off comes back during the run. It succeeded, although that node stayed on with its guests.
  - >-
    The plan warns if a guest is to start on a node that lacks its bridge, mapping, snippet or local volume, as after a move by HA.
  - >-
    ``recover.yml`` fails if the node on which it works loses its quorum. It could succeed without having ended the recovery.
  - >-
    The stand-in neither starts a guest on a node where its storage is not enabled, nor replicates to such a node.
  - >-
    After a failed run, ``recover.yml`` no longer keeps failing on an HA guest that stays down in the state ``error``.
  - >-
    The end of a maintenance warns if the returning guests may not fit on the node's storages together, or if the node lacks
    something that an HA guest needs.
  - >-
    A replication job that is new, or that was disabled, no longer overwrites the volumes that an unfinished recovery keeps on its
    target. It is postponed until ``recover.yml`` has set them aside.
