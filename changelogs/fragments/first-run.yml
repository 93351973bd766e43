---
bugfixes:
  - >-
    pve_host, pve_ceph - upgrade a fresh node from the ISO before it gets Ceph, whose new keys its packages reject. An outdated
    node that is in service stops the run until ``upgrade.yml`` has run.
  - pve_host, pve_network - enterprise repositories no longer stop the run before the subscription key can be set.
  - pve_host, pve_network, pbs_server - a host on DHCP gets dhclient with ifupdown2, so that it has an address after a reboot.
  - apt_repositories - ``debian`` no longer adds components such as ``non-free-firmware`` to third-party repositories.
  - >-
    ceph_pool - a new pool gets 32 placement groups and the autoscaler instead of a health warning. With only ``pg_num``, the
    autoscaler is off. ``replaced`` and ``overridden`` keep these modes; set ``pg_autoscale_mode`` to enforce ``warn``.
  - ceph_pool - ``pve_ceph_size`` and ``pve_ceph_min_size``, or else the sizes in ``ceph.conf``, apply to new pools.
  - ceph_pool - the metadata of an erasure-coded pool no longer keeps an old target size or autoscaler mode.
  - pbs_disk - recognize existing file systems on Proxmox Backup Server 3.3 and later.
  - pbs_server - ``upgrade.yml`` does not reboot a backup server if ``pve_upgrade_reboot`` is ``never``.
