---
minor_changes:
  - >-
    New guests, migrations, drains, restores, the recovery and the warnings for HA make the same checks of a node. They prefer a
    node that has the guest's storages, bridges, VLANs, hardware mappings, snippets and memory, and name what is missing. See
    ``docs/placement.md``.
  - >-
    Migrations, drains and the warnings for HA name a node with another CPU model, if a VM runs with the CPU type ``host`` or
    ``max``.
  - >-
    Guests start in the same groups after a shutdown, a restore, a drain and a recovery. Those with the same ``order`` start
    together, and the next group waits for their longest ``up`` delay.
bugfixes:
  - >-
    A node without the guests' bridge no longer gets new guests while another node is suitable. Migrations and drains refuse it
    for running guests, as well as a node without the guest's hook script.
  - >-
    Restores and ``recover.yml`` count the space on thin storage for all guests of a run together. In a recovery, a guest whose
    backup may not fit stays down until ``pve_recover_guests`` lists it. ``guest_migrate`` warns if local disks may not fit.
  - >-
    ``recover.yml`` prefers a node that has the guest's hook script and cloud-init snippets. Otherwise, its preview names them,
    and the guest only starts if ``pve_recover_guests`` lists it.
  - >-
    node_remove - ``recover`` takes the newest replica instead of the one on the module's node, and prefers a node that has the
    guest's bridges.
  - >-
    guest_migrate, node_remove - a running node with the status ``unknown`` is no longer called offline.
