minor_changes:
  - >-
    ``upgrade.yml`` has its own variables ``pve_upgrade_plan_file``, ``pve_upgrade_plan_approved`` and ``pve_upgrade_plan_fail``.
    ``pve_plan_file`` and ``pve_plan_approved`` still save and approve its plans.
  - The plan marks the removal of a user from a group, and of a member from an IP set, with ``!``.
  - >-
    ``pve_superseded_commits`` tells a run that its checkout replaces applied commits, such as those of an abandoned branch.
security_fixes:
  - >-
    The ``groups`` of a user and the ``members`` of an IP set are again exactly what the inventory or the task lists, also with
    ``merged`` and in a direct call of ``user`` or ``firewall_ipset``. Release 0.6.0 kept a right that was granted by hand, and
    did not count it as drift. If you manage such a list by hand, leave its key out.
  - >-
    After a squash merge or a rebase, a current checkout removes members and objects again. A removal that is held back because
    the checkout is behind is a line of the plan, fails the run, and names the command that ends this state.
bugfixes:
  - >-
    The plan no longer offers the removal of a colleague's guest after a forced push of the colleague's branch, or after a later
    commit if the guest was applied from uncommitted changes.
  - >-
    Without an approved plan, a node looks for updates again after a hook before ``upgrade_node``, so the hook can release a hold.
    With a plan, the run warns about the updates that it does not install.
  - >-
    Without an approved plan, a backup server or object gateway that cannot get its updates no longer keeps the nodes from
    theirs. ``upgrade.yml`` fails on that host's turn.
  - >-
    ``upgrade.yml`` never overwrites a plan of ``site.yml``, and ignores such a plan in ``pve_plan_approved``. It also ignores
    ``pve_plan_fail`` again. To make ``upgrade.yml --check`` fail if there are updates, set ``pve_upgrade_plan_fail``.
  - >-
    The properties of datasets take all forms of booleans, and choices in any case. Validation warns of a small size without a
    unit, and asks for quotes around a user property whose spelling YAML changes.
  - The time to validate datasets grows with their number, instead of with its square.
