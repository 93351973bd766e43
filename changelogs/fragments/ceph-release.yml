---
minor_changes:
  - The playbook ``ceph_upgrade.yml`` and the module ``ceph_upgrade`` upgrade Ceph to another release.
  - pve_ceph - a new cluster on Proxmox VE 9.2 gets Tentacle, unless ``pve_ceph_release`` or ``pve_ceph_repository_url`` names
    another release.
  - Removals and restarts of Ceph daemons lock the cluster, and removals do not rely on nodes in maintenance.
bugfixes:
  - pve_ceph - ``pve_ceph_release`` defaults to the installed release instead of ``squid``, and another release is refused.
    A Reef cluster used to get the repository of Squid. Set the variable if your own variables refer to it.
  - Ceph's health checks ``AUTH_INSECURE_*`` are reported, and no longer stop an upgrade or fail ``verify.yml``.
  - pve_ceph - object gateways without ``pve_ceph_rgw_address`` no longer fail the run.
