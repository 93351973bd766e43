---
minor_changes:
  - >-
    vm, container, pve_guest - ``rebuild`` replaces a guest with a new one from its image or template in one run. The guest keeps
    its VMID, node, MAC addresses, pool, permissions, firewall, HA resource and jobs. Confirm it in ``pve_guest_rebuild`` or
    ``allow_rebuild``.
  - vm, container, pve_guest - The plan names guests and templates whose source in the inventory has changed since their creation.
  - >-
    guest_image, pve_guest - The plan reports image files that no longer match their entries. An existing, uncompressed image with
    a ``checksum`` is read once to verify it, except in check mode.
bugfixes:
  - >-
    pve_guest - If a pool, a replication job or an HA list still names a guest that the run removes, the run stops before the
    removal instead of failing after it. The run also reports backup jobs and ACL entries that refer to the guest.
