---
breaking_changes:
  - Lists - ``overridden`` removes no storage, mapping, Ceph pool or guest if the list is undefined or misspelled. To remove all
    of them, set the list to ``[]``.
  - Consents - a committed line cannot reset a node or replace a guest again. Pass ``pve_recover_confirm``,
    ``pve_accept_confirm`` and ``pve_restore_replace`` with ``-e``, and delete them from the inventory.
  - pve_storage - a special vdev, which cannot be undone, is not added to an existing pool by accident. List the pool in
    ``pve_storage_allow_extend``.
  - Validation - an unknown variable also stops the playbook of a single phase, and so does one in the ``vars`` of an import.
    Correct its name.
  - upgrade.yml - no upgrade runs without the approval that it was given. Replace ``pve_plan_approved`` and ``pve_plan_file`` with
    ``pve_upgrade_plan_approved`` and ``pve_upgrade_plan_file``, and keep the former out of the inventory.
  - install.yml - a working machine that is off is never erased by accident. Name the machines to install with
    ``-e pve_install_confirm=pve1,pve2``.
  - recover.yml - guests do not run twice because a BMC has failed. If it answers but does not cut the power, repair the access, or
    turn the node off and pass ``-e pve_power_offline=NODE``.
security_fixes:
  - install.yml - the answer file only has a hash of the root password.
bugfixes:
  - Validation - nested YAML aliases are refused or ignored at once, instead of hanging the playbook.
  - Validation - absent items of ``pve_ceph_settings`` require ``pve_ceph_mons``, without which nothing removes them.
  - pve_storage - a new disk of the boot pool gets a boot loader even if the other disks have errors. If none has a layout to
    copy, the disk is refused.
