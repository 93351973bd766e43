minor_changes:
  - pve_task_hooks - Your own tasks can run before and after each phase, and around the upgrade of each node. The plan lists them, and they
    work with an approved plan. See ``docs/hooks.md``.
  - Modules that change something return ``done``, a list of their changes in words.
  - The collection no longer patches the import of modules on the hosts and on the controller, so a run without changes takes longer.
    ``/run/baremetal-proxmox-bytecode`` is no longer used, and goes with the next reboot.
bugfixes:
  - ceph_osd - The output of a run no longer fails on the forced removal of an OSD.
