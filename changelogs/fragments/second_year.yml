---
minor_changes:
  - Warn of an API token that has expired or expires within 30 days, of a balloon beside a PCI device, and of the prefix ``/0``.
  - gather.yml - add notes on the flags of Ceph pools, the tuning of a file system's pools, and the CRUSH buckets that rules need.
bugfixes:
  - ceph_pool, ceph_fs - refuse a change that the flag ``nopgchange``, ``nosizechange`` or ``nodelete`` forbids, before any other.
  - storage - warn that the nodes keep the old mount of a share that is recreated.
  - ha_resource - do not warn about other nodes on a standalone node.
  - gather.yml - quote times and PCI addresses, so that they stay texts when you edit them.
  - The message about a name that is too short, such as a backup job's ID of one letter, names the length.
  - The refusal to rename a node says how to keep the old name, and how to get a new one.
