---
minor_changes:
  - >-
    pve_preflight - in ``site.yml``, too little hardware on a node that is in use is a warning.
  - >-
    ``pve_datacenter_node_dns`` and the module ``node_dns`` set the search domains and DNS servers of a node.
breaking_changes:
  - >-
    bmc - upgrade ``sushy`` on the controller to 5.11 or later.
  - >-
    pve_install - in an execution environment, a machine that is off needs ``pve_install_reinstall`` and
    ``pve_allow_reinstall``.
  - >-
    pve_host, pbs_server - a mirror with its own key needs ``pve_host_keyring_checksum`` or ``pbs_server_keyring_checksum``.
  - >-
    pve_ha - ``pve_ha_watchdog`` no longer defaults to ``softdog``, so a node keeps its watchdog. Set the variable to enforce
    one.
  - >-
    pve_host - enables services of Proxmox VE that are disabled at boot, and starts ``pvescheduler``, which runs backup and
    replication jobs.
bugfixes:
  - >-
    pve_install - no longer installs over a running machine with another image in its virtual drive, or selects other disks than
    those in ``pve_install_disks``. iDRAC 8, 9 and 10 boot from the virtual drive.
  - >-
    A first run copes with DHCP, the ISO's enterprise repositories, and interrupted package installations.
  - >-
    pve_install - an empty ``pve_install_known_hosts`` is refused, because a node that is off would count as a bare machine.
