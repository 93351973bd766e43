---
minor_changes:
  - pbs_disk, pbs_server - a ZFS pool takes a ``special`` device.
  - pbs_server - ``pbs_server_datasets`` manages ZFS datasets on a backup server, before its datastores.
  - pbs_server - a new server whose Debian kernel has no ZFS is refused before the installation, not after it.
  - pve_validate - warns about a synced copy that nothing prunes, and about one whose retention ``remove_vanished`` defeats.
bugfixes:
  - pve_validate - a variable of the nodes on a backup server gets the advice to rename it, not to move it to the nodes.
