---
breaking_changes:
  - Lists - ``overridden`` removes no storage, mapping, Ceph pool or guest if the list is undefined or misspelled. To remove all
    of them, set the list to ``[]``.
  - Consents - a committed line cannot reset a node or replace a guest again. Pass ``pve_recover_confirm``,
    ``pve_accept_confirm`` and ``pve_restore_replace`` with ``-e``, and delete them from the inventory.
  - pve_storage - a special vdev, which cannot be undone, is not added to an existing pool by accident. List the pool in
    ``pve_storage_allow_extend``.
  - Validation - a mistyped variable cannot go unapplied. It also stops the playbook of a single phase, and so does one in the
    ``vars`` of an import. Correct its name.
  - upgrade.yml - no upgrade runs without the approval that it was given. Replace ``pve_plan_approved`` and ``pve_plan_file`` with
    ``pve_upgrade_plan_approved`` and ``pve_upgrade_plan_file``, and keep the former out of the inventory.
  - install.yml - a working machine that is off is never erased by accident. Name the machines to install with
    ``-e pve_install_confirm=pve1,pve2``.
  - recover.yml - guests do not run twice because a BMC has failed. If it answers but does not cut the power, repair the access,
    or turn the node off and pass ``-e pve_power_offline=NODE``.
  - Validation - a setting that Ansible would ignore, such as one in a misnamed file or set twice, and an unknown key of
    ``pve_guest_defaults``, stop the run instead of going unapplied. Move, merge or delete it, as the error says.
  - AWX - no job sends secrets to an unverified host. Put the host keys into ``files/known_hosts``, and set
    ``ansible_host_key_checking`` to ``true`` for the group ``all``, or to ``false`` to do without.
  - Repositories - a subscribed host does not get the less tested packages by default. Without ``pve_host_repository`` or
    ``pbs_server_repository``, it keeps its enterprise repository, or gets it with a subscription key.
    To stay on the public one, set ``no-subscription``.
  - pve_base - guests and templates do not learn the login at the proxy, and the next run removes it from running guests. If they
    need it, set ``pve_base_guests`` to ``true``.
  - ceph_config - a value that ``ceph.conf`` overrides is refused instead of being ignored by Ceph. Remove that line from the
    file.
security_fixes:
  - Webhooks - plans, diffs and gathered inventories do not show a body that may hold a token.
  - Examples - none has a placeholder for a secret. If you have copied ``techops`` or ``homelab``, remove the ``default`` filter.
  - pve_cluster - the nodes are root on the QDevice's host, often the backup server, only during its setup. The next run removes
    their keys there.
  - install.yml - the answer file only has a hash of the root password.
bugfixes:
  - Ceph - ``pve_ceph_size`` and ``pve_ceph_min_size`` also reach ``ceph.conf`` of an existing cluster. ``verify.yml`` fails for a
    setting that this file overrides, and ``gather.yml`` names the lines that were added to it.
  - pve_storage - ``compression`` also reaches an existing ZFS pool.
  - Validation - nested YAML aliases are refused or ignored at once, instead of hanging the playbook.
  - Validation - absent items of ``pve_ceph_settings`` require ``pve_ceph_mons``, without which nothing removes them.
  - pve_storage - a new disk of the boot pool gets a boot loader even if the other disks have errors. If none has a layout to
    copy, the disk is refused.
