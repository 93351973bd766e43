---
minor_changes:
  - Guests are created, cloned, started, stopped and removed two at a time on each node. Migrations and drains follow the
    datacenter's ``max_workers``. ``pve_guest_workers`` overrides both limits, and a value of 1 restores sequential processing.
    Images are downloaded two at a time. Long operations show their progress.
  - vm, container, guest_migrate - a task that times out while waiting for a storage lock is retried, after its leftover volumes
    are deleted.
  - upgrade - all nodes download their packages before the first node is drained.
  - The directory ``~/.ansible/baremetal-proxmox-payloads`` is no longer used, and you can delete it.
