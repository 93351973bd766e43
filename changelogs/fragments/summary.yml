---
release_summary: |
  The first tagged release. It takes bare machines to a verified Proxmox VE cluster with Ceph, backup servers and guests, and
  plans, upgrades and reports on it.

  If you have used the collection from Git, it now also restores guests and whole sites, tests backups, shuts a cluster down and
  starts it, upgrades Ceph, and holds a run to an approved plan. All earlier names keep working, but some defaults have changed.
  Read the porting guide below. Then run ``validate.yml`` and ``plan.yml`` before ``site.yml``.
