---
minor_changes:
  - Guests are created, cloned, started, stopped and removed two at a time on each node. Migrations and drains follow the
    datacenter's ``max_workers``. ``pve_guest_workers`` overrides this, and long work shows its progress.
  - vm, container - a task that times out on the lock of a storage is repeated, and the volumes that it has left are deleted.
  - upgrade - all nodes download their packages before the first node is drained.
  - The directory ``~/.ansible/baremetal-proxmox-payloads`` is no longer used, and you can delete it.
