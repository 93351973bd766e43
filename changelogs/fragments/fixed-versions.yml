minor_changes:
  - upgrade.yml - With ``--check``, ``pve_plan_file`` saves the versions, and ``pve_plan_fail`` reports pending updates. With
    ``pve_plan_approved``, a run installs exactly the saved versions or stops before it drains a node, also on another cluster.
    ``pve_upgrade_unlisted`` decides about packages that the file does not list.
  - upgrade.yml - ``pve_upgrade_remove_kernels`` removes old kernels with the new module ``old_kernels``.
  - awx.yml - The new workflow ``preview, approve, upgrade`` installs the versions that you have approved.
  - node_upgrade - The new options ``versions``, ``unlisted``, ``only`` and ``finish_only``, and the results ``versions`` and
    ``cached``. With ``release``, ``packages`` includes the updates within the old release.
bugfixes:
  - upgrade.yml - All hosts fix their versions and download them before the first node is drained. A version that is published
    during the run no longer reaches the later nodes, and a mirror that fails after the download no longer leaves a node drained.
    A hook before ``upgrade_node`` can therefore no longer add updates by changing repositories or holds.
