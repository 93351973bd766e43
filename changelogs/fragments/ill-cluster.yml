minor_changes:
  - site.yml - It goes on without a node or backup server that is off, as long as the cluster has quorum, and fails at its end. A failed
    verification no longer holds up the phases after it. See ``docs/broken.md``.
  - pve_ceph - It only waits for health checks that the run has caused, or that its changes are to cure. To check the health of
    Ceph, run ``verify.yml``.
  - ceph_osd - With ``start_failed`` off, as in ``site.yml``, an OSD that has failed or does not start only gets a warning.
    ``ceph.yml`` starts it and waits.
  - pve_verify - The flags in ``pve_ceph_flags``, and ``noout`` of a node in maintenance, are no findings.
  - pve_gather - It writes the inventory without a host that is off, and fails afterwards.
  - vm, container - The option ``offline`` skips the guests of a node that is offline, and ``missing`` those that do not exist.
  - resources - ``missing`` in ``ha`` skips guests that do not exist.
  - node_info - It returns the nodes in ``maintenance``.
bugfixes:
  - ceph_osd - try again if the monitors do not answer Proxmox before its task starts, as can happen right after a reboot.
  - Modules for guests, gather.yml - In the first five minutes after a node had failed, they asked it for its guests, and failed after
    a timeout.
