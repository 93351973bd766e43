---
minor_changes:
  - >-
    Runs need less CPU time on the controller and the hosts. ``site.yml`` keeps compiled code in
    ``/run/baremetal-proxmox-bytecode`` on each host. ``plan.yml`` uses it, but does not write it.
  - >-
    Health checks - find unconfigured packages, nodes with different versions, and volumes that no guest owns. They say why a
    storage is inactive, and ``verify.yml`` also shows its warnings when it fails.
  - >-
    Health checks - warn about a backup server's job or garbage collection that has ended with warnings, hangs, or has not started
    an hour after it was due. ``pbs_info`` returns these details in ``health``.
  - If a run refuses an approved plan, it names the values that differ from the approved ones.
  - Modules pass on the warnings of Proxmox's tasks.
  - >-
    The output of a run and the history show old and new values, and the members that were added to a list or removed from it.
    ``pve_history_object`` finds these members. Secrets, URLs and free text are left out.
  - >-
    The output of a run, the plan and the history name objects in Proxmox's terms, such as ``Ceph setting`` instead of
    ``ceph_config``. The watch is now called the health monitor everywhere. Variables, plan files and results keep their names.
  - >-
    awx.yml - adds the workflow ``preview, approve, upgrade`` and the template ``recover a node``. To get that template in an
    existing project, add ``playbooks/recover.yml`` with an import of ``baremetal.proxmox.recover``.
  - ceph_mon - ``recreate`` creates a monitor anew if it does not start while the others have quorum.
  - ceph_osd, node_storage - ``take_back_from`` brings back the OSDs and the local storages of a reinstalled node with their data.
  - cluster - ``rejoin`` lets a newly installed machine take the place of the offline node with its name.
  - >-
    guest_backup, guest_drill, guest_migrate, guest_restore, guest_rollback - ``guests`` accepts plain VMIDs, such as
    ``[110, 120]``. For these, ``guest_migrate`` has the new option ``node``, and ``guest_rollback`` has ``snapshot``.
  - host_connection - ``host_keys`` replaces a changed SSH host key with one whose fingerprint you have checked.
  - node_facts - returns the host that has last used a ZFS pool or a volume group.
  - node_info - ``gather`` accepts ``health``, which adds the data for the new health checks.
  - >-
    node_upgrade - ``versions`` installs the versions that an earlier call has returned. ``unlisted``, ``only`` and
    ``finish_only`` control which other packages change.
  - >-
    pool - the plan marks a change that takes a member out of a pool, and names the backup jobs and permissions that the member
    loses.
  - >-
    pve_firewall - with nftables, warns about the closed ports of an insecure migration, a ``blacklist`` or rules that have no
    effect, and guests that need a restart.
  - >-
    pve_gather - ``pve_gather_project_from`` takes the URL of the collection, and is enough to generate a project with ``new.yml``
    or ``gather.yml``. With it, ``pve_gather_directory`` defaults to ``rack``.
  - pve_gather - ``gather.yml`` reads ZFS datasets into ``pve_storage_datasets``.
  - >-
    pve_guest - ``pve_guest_exclude_tags`` and ``pve_guest_exclude_pools`` leave guests to another tool, such as Terraform.
    ``gather.yml`` and ``patch.yml`` leave these guests out, and ``site.yml`` neither changes nor removes them, even with
    ``overridden``. ``inventory_info``, ``resources`` and ``resources_info`` take ``excluded_guests``. See ``docs/terraform.md``.
  - >-
    pve_guest - warns if ``pve_guest_defaults`` gives a new clone or imported VM less memory than its source has. It no longer
    warns that the default ``memory`` and ``disk`` have no effect on existing ones.
  - pve_guest, vm, container - ``pool`` puts a guest into a resource pool, which the same run may create.
  - pve_validate - warns about an entry of ``pve_untracked`` without a known kind.
  - rack - the command ``reinstall`` gives a machine a new boot disk.
  - storage - warns that new mount options only take effect when the nodes mount the storage again.
  - upgrade.yml - ``pve_upgrade_remove_kernels`` removes old kernels from nodes and backup servers.
  - vm, container - warn if a guest that is to be changed is locked.
