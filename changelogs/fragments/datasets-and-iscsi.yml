---
minor_changes:
  - >-
    pve_storage - ``pve_storage_datasets`` manages ZFS datasets and their properties in any pool of a node, and ``gather.yml``
    reads them. A dataset is only destroyed if ``pve_storage_datasets_remove`` names it.
  - pve_storage - ``pve_storage_iscsi_logins`` logs the nodes in to iSCSI targets with CHAP, now and at every boot.
  - >-
    ``plan.yml`` reports a problem for a new ``zfspool`` storage or bind mount whose dataset neither exists nor is declared.
bugfixes:
  - >-
    The validation and the manual name ``pve_storage_datasets`` as the counterpart of lae.proxmox's ``pve_zfs_create_volumes``.
    They named ``pve_storage_local``, which creates pools.
