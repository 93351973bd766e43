---
minor_changes:
  - >-
    Values accept more forms, such as ``2 GiB``. See ``docs/values.md``.
  - >-
    ``gather.yml`` validates its result. An item that the validation refuses is left out with a note, and stays as it is.
breaking_changes:
  - >-
    The validation refuses what YAML misreads. Quote times, MAC addresses, port ranges and numbers with a leading zero, and
    remove repeated keys. Playbooks of single phases validate, too.
  - >-
    Empty and malformed names are refused. Omit an option to get its default. An empty ``name`` made ``node_remove`` delete the
    configurations of guests on other nodes.
deprecated_features:
  - >-
    Variables - replace ``pve_storage_config`` with ``pve_storage_definitions``, ``pve_mapping_config`` with
    ``pve_mapping_resources``, and ``pve_ceph_config`` with ``pve_ceph_settings``.
  - >-
    Modules - replace ``ceph_info`` with ``node_info``, ``kernel_command_line`` with ``node_settings``, and the entry point
    ``dpkg`` of ``pve_host`` with ``packages``.
  - >-
    Filters - replace ``ha_definitions`` with ``ha`` in the module ``resources``, and the option ``tokens`` of
    ``backup_definitions`` with ``accounts``.
  - >-
    Results of roles - replace ``pbs_server_tokens_made`` with ``pbs_server_result.modules.pbs_token``,
    ``pve_access_tokens_made`` with ``pve_access_result.modules.token``, and the AWX artifact ``pve_preflight`` with
    ``proxmox_preflight``.
  - >-
    Results of modules - in ``node.cluster`` of ``node_info``, replace ``half`` and ``half_joined`` with ``unfinished``. In
    ``findings`` of ``validate_inventory``, replace ``variable``, ``expected``, ``found`` and ``advice`` with ``path``,
    ``problem`` and ``hint``.
security_fixes:
  - >-
    ``gather.yml`` marks texts that start with ``#jinja2:`` as unsafe. With ansible-core 2.19 or later, the notes of a guest
    could run commands on the controller. **Search inventories that you have gathered for** ``#jinja2:``.
bugfixes:
  - >-
    An existing host gets packages although it has the enterprise repositories without a subscription. An outdated address in
    ``/etc/hosts`` only stops a node from joining a cluster.
  - >-
    The text ``false`` from ``-e``, INI inventories and surveys no longer counts as true. ``-e pve_allow_reinstall=false`` could
    install over a running machine.
  - >-
    The validation refuses passwords and serial numbers that an INI inventory changes, such as ``12E45`` or ``1234#abc``.
