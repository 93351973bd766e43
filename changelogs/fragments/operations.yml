---
bugfixes:
  - Operations - a module whose controller has gone begins no drain, migration, shutdown, restore, rollback, rebuild, upgrade,
    restart of a service or change of the network. An incomplete drain is still undone.
  - Drains - a drain of HA guests is refused if no other node runs ``pve-ha-lrm``, even if their target cannot be predicted.
  - Migrations - on Proxmox VE 8, ``guest_migrate`` refuses a node from which the guest's HA group would move it away again.
  - Drains - the error and the history of a failed drain name the containers that HA has restarted.
  - Recovery - a guest that HA has put on its replica has a line with the age of that replica, also if HA was faster than the run.
  - Drills - a name that several guests have, such as a restored copy, means those that have a backup.
  - Guests - a disk of size 0 needs no unit.
