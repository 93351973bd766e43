minor_changes:
  - >-
    The example ``techops`` is a complete production rack, with VLANs, a backup server and LDAP. ``docs/production-rack.md`` shows
    its cabling and switch settings. Its EVPN zones and GPUs are now examples in the READMEs of ``pve_sdn`` and ``pve_mapping``.
