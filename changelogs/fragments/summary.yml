---
release_summary: |
  The collection takes bare machines to a verified Proxmox VE cluster with Ceph, backup servers and guests. It now also restores
  guests and whole sites, tests backups, shuts a cluster down and starts it, upgrades Ceph, holds a run to an approved plan, and
  rehearses your inventory on a virtual twin.

  All names of 0.1.0 keep working, but some defaults have changed. Read the porting guide below. Then run ``validate.yml`` and
  ``plan.yml`` before ``site.yml``.
