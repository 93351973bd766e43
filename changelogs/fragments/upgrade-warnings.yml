bugfixes:
  - upgrade.yml - The upgrade to Proxmox VE 9 stops at every warning of ``pve8to9`` after which a guest may not start or have no network,
    such as settings in ``/etc/sysctl.conf``. Repair it, or put a part of its text in ``pve_upgrade_accept``.
