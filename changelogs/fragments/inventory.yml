---
minor_changes:
  - >-
    ``new.yml`` writes a first inventory from the addresses of machines. Values accept more forms, such as ``2 GiB``, and
    the validation suggests the closest name for a wrong reference.
  - >-
    ``gather.yml`` validates its result. An item that the validation refuses is left out with a note, and stays as it is.
breaking_changes:
  - >-
    The validation refuses what YAML misreads. Quote times, MAC addresses, port ranges and numbers with a leading zero, and
    remove repeated keys. Playbooks of single phases validate, too.
  - >-
    Empty and malformed names are refused. Omit an option to get its default. An empty ``name`` made ``node_remove`` delete
    the configurations of guests on other nodes.
deprecated_features:
  - >-
    Replace ``pve_storage_config`` with ``pve_storage_definitions``, ``pve_mapping_config`` with ``pve_mapping_resources``,
    and ``pve_ceph_config`` with ``pve_ceph_settings``. ``docs/deprecated.md`` lists all old names, which still work.
bugfixes:
  - >-
    ``gather.yml`` marks texts that start with ``#jinja2:`` as unsafe. With ansible-core 2.19 or later, the notes of a guest
    could run commands on the controller. Search earlier gathered inventories for ``#jinja2:``.
  - >-
    An existing host gets packages although it has the enterprise repositories without a subscription. An outdated address in
    ``/etc/hosts`` only stops a node from joining a cluster.
  - >-
    The text ``false`` from ``-e``, INI inventories and surveys no longer counts as true. ``-e pve_allow_reinstall=false``
    could install over a running machine.
  - The validation refuses passwords and serial numbers that an INI inventory changes, such as ``12E45`` or ``1234#abc``.
  - The validation warns of keys in ``pve_guest_defaults`` that have no effect, such as ``preset``.
