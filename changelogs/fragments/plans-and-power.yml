bugfixes:
  - >-
    An item of ``pve_ha_guests`` without ``state`` no longer starts a guest that has ``running: false``. If ``state`` contradicts
    ``running``, the validation warns, and runs no longer switch the guest back and forth. ``state`` wins, as before.
  - >-
    ``plan.yml`` names a new replication job that Proxmox would refuse, because its guest has no local volume or is created on the
    target. It also names a new volume on a storage that is disabled, or not available on the guest's node.
  - The plan counts the containers of the same run when it chooses nodes for new VMs, as the run does.
  - An error no longer says "Nothing was changed" if the run had changed something before.
  - The record of a recovery is removed with the last hold of a guest, even if its node was released in an earlier run.
  - The record of a recovery no longer waits for a replication job if HA holds nothing back, or for a node that is the last member.
  - >-
    The end of a maintenance also ends HA's maintenance mode if the last HA resource was removed meanwhile. If a lock keeps a guest
    from starting, the error says how to remove it.
