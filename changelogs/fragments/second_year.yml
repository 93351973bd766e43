---
minor_changes:
  - Warn of an API token that has expired or expires within 30 days, of a balloon beside a PCI device, and of the prefix ``/0``.
  - gather.yml - add notes on the flags of Ceph pools, the tuning of a file system's pools, and the CRUSH buckets that rules need.
  - verify.yml - add the checks ``boot``, ``ceph-key``, ``homeless``, ``mapping``, ``token`` and ``transfer-address``.
  - The validation warns of a node without exactly one address in the migration or replication network (``transfer-address``).
  - hardware_mapping, vm - warn of a PCI mapping or address that does not match the node's hardware.
bugfixes:
  - pve_ceph - after a new key for ``client.admin``, renew the keys of the storages that were added with pools and file systems.
  - Migrations and drains are refused before they begin if a node has no address, or several, in the migration network.
  - verify.yml - name a guest whose PCI card or device is gone, or whose mapping no longer matches its node.
  - node_storage - remove the boot partitions that no longer exist from the list of ``proxmox-boot-tool`` when adding one.
  - ceph_pool, ceph_fs - refuse a change that the flag ``nopgchange``, ``nosizechange`` or ``nodelete`` forbids, before any other.
  - storage - warn that the nodes keep the old mount of a share that is recreated.
  - ha_resource - do not warn about other nodes on a standalone node.
  - gather.yml - quote times and PCI addresses, so that they stay texts when you edit them.
  - The message about a name that is too short, such as a backup job's ID of one letter, names the length.
  - The refusal to rename a node says how to keep the old name, and how to get a new one.
