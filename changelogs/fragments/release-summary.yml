---
release_summary: |
  The collection now proves a new rack by using it (``accept.yml``), sends alerts, runs your own tasks between its phases, rebuilds
  a backup server, and goes on without a node that is off. It keeps the settings of a newer Proxmox VE that it does not know. The
  support for Proxmox VE 9.3 is written from its source, and has not run on it.

  Several fixes protect data, and some ask you to act. Read those about mount points of containers, the removal of OSDs, backups
  dated in the future and users from LDAP. Then run ``validate.yml`` and ``plan.yml`` before ``site.yml``.
