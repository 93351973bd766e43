---
breaking_changes:
  - >-
    A host that has not joined the cluster is left out of the steps for the whole cluster, with a warning. A run stops if no
    member takes part, for example with ``--limit``. In your own playbook, a role stops if such a host is the first of the play.
    Join the host with ``site.yml``, or run on a member.
  - >-
    A node that was installed anew while the cluster still lists it stops ``plan.yml``, ``preflight.yml`` and ``site.yml`` before
    anything changes. Take it back with ``recover.yml``.
  - >-
    An inventory that gets a ``pve_inventory_name`` only keeps its record if it declares the same objects as in its last run.
    A second inventory at the same path used to take that record over. Add the name in a run without other changes.
  - >-
    Health checks - ``verify.yml`` and ``accept.yml`` fail for a guest's missing volume, a VM that is paused after an error, a
    directory storage on a missing mount, a node's changed SSH host key, and a guest with ``running: true`` that has crashed or
    failed to start. ``site.yml`` and ``upgrade.yml`` only fail if a guest with ``running: true`` is paused or off for such a
    reason. The health monitor sends alerts for the new checks. Follow the message, or list its ID in ``pve_verify_known``.
  - >-
    Health checks - ``verify.yml`` fails, and the health monitor alerts, if the last garbage collection of a backup server has
    found that backups lack chunks. Verify the datastore, replace the damaged backups, and collect garbage again. ``site.yml`` and
    ``upgrade.yml`` are not affected.
  - >-
    If the checkout of the inventory lacks a commit that was applied, the plan and the run say so. The plan then offers no
    removal, and ``overridden`` keeps the objects that the checkout lacks, except for firewall rules and SDN objects. Update the
    checkout. To roll back, use ``git revert`` instead of checking out an old commit.
  - >-
    Secret parts of URLs and HTTP headers are masked in ``before`` and ``after`` of a module's result. If a task needs the real
    value, use ``state: gathered``. ``gather.yml`` and ``patch.yml`` leave out such values, and a webhook with such a URL as a
    whole. Add them to the inventory yourself, with the secret in the vault.
  - >-
    guest_restore, restore.yml - refuse a named guest whose node is offline, instead of reporting that it exists. Bring it back
    with ``recover.yml``, or set ``new_vmid``.
  - >-
    node_remove - refuses to recover guests while an address of the node or of these guests answers, or while a client has their
    RBD images open. Turn the node off first.
  - >-
    node_upgrade - with ``release``, the result ``packages`` also lists the updates within the old release. The new result
    ``versions`` has a separate entry for each release.
  - >-
    plan.yml - reports a problem for a new ``zfspool`` storage whose dataset is missing on a node, and for a new bind mount whose
    path is missing on ZFS. Declare the dataset in ``pve_storage_datasets``, or restrict the storage with ``nodes``.
  - >-
    pool, user, backup_job, ha_rule, firewall_ipset, hardware_mapping - ``merged`` no longer removes what somebody else has added
    to the members of a pool or IP set, the groups of a user, the guests of a backup job or HA rule, or the nodes of a mapping. To
    remove all unlisted members, use ``replaced``. A member that you delete from a list still leaves if an earlier run has
    recorded it, so run the unchanged inventory once first. With ``api_host``, these lists are still set as a whole.
  - >-
    pve_firewall - refuses a change after which nodes with nftables could not reach each other, or running guests would lose their
    NAT. Add the rules from the message. With nftables and a ``policy_out`` other than ``ACCEPT``, ``pve_firewall_feature_rules``
    now adds the outgoing rules for corosync, SSH and the API. Unless the state is ``merged``, validation fails without them.
  - >-
    pve_guest - adds the IDs that ``lxc.idmap`` lines need to ``/etc/subuid`` and ``/etc/subgid`` on every node. The first plan
    may show this change for existing containers.
  - >-
    pve_preflight - stops the run before a node joins, instead of after it, if ``pve_storage`` would refuse its disks
    (``storage_device_usable``), or if a disk of ``pve_ceph_osds`` holds a purged OSD (``osd_device_empty``). Follow the message,
    which may ask you to allow an import or a wipe.
  - >-
    replication_job - refuses to create or enable a job if its target has a volume that the guest's node lacks, because the job
    may delete the last copy. Rescue the guest with ``recover.yml``, or delete that volume.
  - >-
    replication_job - keeps the replica of a removed job if the guest's node is offline or lacks one of its volumes, or if the job
    has never succeeded. Delete it with ``pvesm free`` when you no longer need it.
  - >-
    token - removing a token also deletes its ``secret_file``, if the file still holds the secret of that token. For a token that
    an earlier release has created, this only happens if the item names the file.
  - >-
    upgrade.yml - fixes and downloads the versions on all hosts before it drains the first node. A hook before ``upgrade_node``
    can therefore no longer add updates by changing repositories, holds or pins. Make such changes before the run.
  - >-
    upgrade.yml - no longer ignores ``pve_plan_approved``, ``pve_plan_file`` and ``pve_plan_fail`` as extra variables. It refuses
    a plan of ``site.yml``. With ``--check``, it overwrites ``pve_plan_file``, and ``pve_plan_fail`` fails for pending updates.
    Do not pass it the values that are meant for ``site.yml``. These can stay in the inventory.
  - >-
    upgrade.yml - stops before the nodes, instead of after them, if a backup server or an object gateway answers but cannot get
    its updates. Fix the repositories of that host, or leave it out with ``--limit``.
  - >-
    vm - a removal frees the volumes that Proxmox leaves behind, and fails if it cannot. Fix the cause, and run the ``pvesm free``
    command from the message.
  - >-
    vm, container, pve_guest - refuse to create a guest on a storage that has volumes with its VMID on any node, because they may
    be all that is left of a guest. Put that guest's configuration back, delete the volumes, or list the new guest in
    ``pve_guest_ignore_volumes`` or ``ignore_volumes``.
