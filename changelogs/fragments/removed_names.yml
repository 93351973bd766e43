---
removed_features:
  - node_remove - the option ``recover`` is gone. Run ``playbooks/recover.yml`` with ``pve_recover_remove``, which also restores
    guests from their backups, and starts them.
  - Variables - rename ``pve_ceph_config`` to ``pve_ceph_settings``, ``pve_mapping_config`` to ``pve_mapping_resources``, and
    ``pve_storage_config`` to ``pve_storage_definitions``. Playbooks and roles refuse the old names, so each list has one place.
  - Variables - rename ``pve_ha_watchdog`` to ``pve_host_watchdog``. The two could name different modules for one node, and the
    validation accepted that. Playbooks and roles refuse the old name.
  - The deprecated modules ``ceph_info`` and ``kernel_command_line`` are gone, and so is the entry point ``dpkg`` of ``pve_host``.
    Use ``node.ceph`` of ``node_info``, ``cmdline`` and ``cmdline_absent`` of ``node_settings``, and the module ``packages``,
    which the playbooks use, too.
  - Results - replace ``pve_access_tokens_made`` with ``pve_access_result.modules.token``, ``pbs_server_tokens_made`` with
    ``pbs_server_result.modules.pbs_token``, and the AWX artifact ``pve_preflight`` with ``proxmox_preflight``. A run keeps no
    second copy of the secrets of new tokens, and has up to three tasks fewer.
  - node_info - ``half`` and ``half_joined`` of ``node.cluster`` are gone. Use ``unfinished``, which says the same.
  - validate_inventory - a finding no longer has ``variable``, ``expected``, ``found`` and ``advice``. Use ``path``, ``problem``
    and ``hint``, which fit every finding.
  - Filters - all but ``backup_stagger`` are gone. No playbook called them, and two judged health differently from ``verify.yml``.
    Run the playbooks, put your own checks in ``pve_verify_checks``, and replace ``switch`` with Ansible's ``bool``.
breaking_changes:
  - A template that refers to a variable without a default fails with "is undefined", instead of getting an empty list or a value
    that the hosts do not have. This concerns ``pve_ceph_release``, also in ``pve_ceph_repository_url``, ``pve_base_guests``, the
    variables ``*_packages`` and ``*_repository``, and the lists of guests, storages, mappings and Ceph's objects. Set the
    variable, or add ``| default(VALUE)``.
  - Internal modules, playbooks and lookups may change in any release, so that faults can be repaired at their cause. Run the
    playbooks that the manual shows.
