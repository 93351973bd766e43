major_changes:
  - The new playbook ``recover.yml`` recovers from the loss of a node. It brings the guests back from their newest copies under their
    own VMIDs, takes back a node with a new boot disk, or removes nodes that never return, even without quorum.
minor_changes:
  - cluster - The new option ``rejoin`` lets a newly installed machine take the place of the offline node with its name.
  - host_connection - The new option ``host_keys`` replaces a changed SSH host key by one whose fingerprint you have checked.
  - plan.yml, preflight.yml, site.yml - A node that was installed anew stops the run before anything changes, and the message names
    the command that takes it back.
bugfixes:
  - node_remove - The module recovers no guest from a node that still answers, chooses a node that has the guest's shared storages,
    and removes stale locks. It keeps the quorum of a cluster whose expected votes were lowered.
  - restore.yml - Single guests can be restored while a node is off. A guest that is down with its node is no longer reported as
    existing.
  - site.yml - A new replication job whose guest has failed over to its target is created in the reverse direction.
  - All modules repeat a call that Proxmox answers with ``got no worker upid``, which can happen while several tasks run at once.
