ancestor: null
releases:
  0.2.0:
    changes:
      breaking_changes:
      - AWX - run ``awx.yml`` again. The defaults of the old surveys overrode the
        inventory.
      - Empty and malformed names are refused. Omit an option to get its default.
        An empty ``name`` made ``node_remove`` delete the configurations of guests
        on other nodes.
      - 'Listed firewall rules are enabled. Set ``enable: false`` on those that have
        to stay off.'
      - 'New Ceph pools get 32 placement groups instead of 128, the autoscaler, and
        the sizes in ``pve_ceph_size`` and ``pve_ceph_min_size`` or ``ceph.conf``.
        With only ``pg_num``, the autoscaler is off. For the former mode, set ``pg_autoscale_mode:
        warn``.'
      - Run ``upgrade.yml`` before you add Ceph to an outdated node that is in service.
        Its packages reject the keys of current Ceph.
      - Tasks have new names. Check your uses of ``--start-at-task``.
      - The validation refuses what YAML misreads. Quote times, MAC addresses, port
        ranges and numbers with a leading zero, and remove repeated keys. Playbooks
        of single phases validate, too.
      - Warnings of ``pve8to9`` and ``pbs3to4`` about the boot loader, free space
        and LVM autoactivation stop an upgrade. Fix them, or list them in ``pve_upgrade_accept``
        or ``pbs_server_upgrade_accept``.
      - '``pve_ceph_release`` no longer defaults to ``squid``, but to the installed
        release, and to ``tentacle`` for a new cluster on Proxmox VE 9.2. Set it if
        you want Squid there, or if your own variables refer to it. A release other
        than the installed one stops ``site.yml``.'
      - '``upgrade.yml`` only ends a maintenance that it has begun. If an upgrade
        with an earlier release was interrupted and left no ``back-to`` tag, end its
        maintenance with ``node_maintenance`` and ``state=absent``.'
      - bmc - upgrade ``sushy`` on the controller to 5.11 or later.
      - pbs_datastore - on the server itself, ``reuse_datastore`` is now the default
        for a datastore found on a disk of ``pbs_disk``, and for S3 with an empty
        cache. Without it, garbage collection removed the data of the backups in the
        bucket.
      - pbs_s3_endpoint - a changed ``put_rate_limit`` is refused, because the server
        ignores it. ``recreate`` applies it to an endpoint that no datastore uses.
      - pbs_user - repeat earlier password changes with ``update_password``. They
        had no effect.
      - pve_backup - if AWX has set up your encrypted backups, the only copy of the
        key is ``/etc/pve/priv/storage/ID.enc``. **Save it now.** The role no longer
        generates a key that it cannot keep.
      - pve_cluster - changes the corosync links of a running cluster to match ``pve_cluster_links``,
        instead of failing. Check that the variable lists every link that you want
        to keep.
      - 'pve_guest - ``networks``, ``ipconfig`` and ``rootfs`` no longer discard ``address``,
        ``vlan`` and ``disk``. For a guest without a first interface, set ``net0:
        null``.'
      - 'pve_guest - built-in defaults no longer change or start existing guests.
        To enforce them, set ``running: true``, ``onboot: true``, ``memory: 2G`` or
        ``bridge: vmbr0`` in ``pve_guest_defaults``, and ``preset: linux`` in a guest''s
        entry.'
      - 'pve_guest - if a new guest has the VMID and name of a backup, the run says
        so and protects the latest one from pruning. To turn that off, set ``pve_guest_protect_backups:
        false``.'
      - pve_ha - ``pve_ha_watchdog`` no longer defaults to ``softdog``, so a node
        keeps its watchdog. Set the variable to enforce one.
      - pve_host - enables services of Proxmox VE that are disabled at boot, and starts
        ``pvescheduler``, which runs backup and replication jobs.
      - pve_host, pbs_server - a mirror with its own key needs ``pve_host_keyring_checksum``
        or ``pbs_server_keyring_checksum``.
      - pve_install - in an execution environment, a machine that is off needs ``pve_install_reinstall``
        and ``pve_allow_reinstall``.
      - pve_network - rolls back a change that cuts a corosync link or Ceph, unless
        ``pve_network_confirm_cluster`` is ``false``. HA is disarmed during a change.
        After an interrupted run, run it again to arm HA.
      - vm, container - ``merged`` keeps omitted keys of ``features``, ``agent`` and
        ``startup``. Use null to remove a key. ``replaced`` and ``overridden`` no
        longer reset ``protection`` or ``bios``.
      bugfixes:
      - A LUN that two hosts claim for local storage, OSDs or datastores is refused.
      - A drain respects HA rules and the startup order, and brings the guests back
        if it fails. A node in maintenance counts as away for quorum and Ceph.
      - A first run copes with DHCP, the ISO's enterprise repositories, and interrupted
        package installations.
      - An existing host gets packages although it has the enterprise repositories
        without a subscription. An outdated address in ``/etc/hosts`` only stops a
        node from joining a cluster.
      - The text ``false`` from ``-e``, INI inventories and surveys no longer counts
        as true. ``-e pve_allow_reinstall=false`` could install over a running machine.
      - The validation refuses passwords and serial numbers that an INI inventory
        changes, such as ``12E45`` or ``1234#abc``.
      - '``overridden`` keeps storages, mappings, SDN and firewall objects that a
        guest uses.'
      - backup_job - manages and gathers the jobs in ``vzdump.cron``, under lasting
        names. The first change of such a job moves it to ``jobs.cfg``.
      - pbs_datastore - refuses to remove a datastore in use, and to reuse an S3 bucket
        over local chunks, which the server would erase. It fails for a datastore
        that a failed S3 refresh has left in maintenance mode.
      - pve_firewall - an enabled firewall is valid as it is gathered. Rules that
        Proxmox VE ignores no longer block other changes or count as a way in, and
        ``merged`` keeps them in security groups. The port ``0``, which Proxmox VE
        drops, is refused.
      - pve_gather - resolves host names in corosync links, and gives the reason for
        each interface that it leaves out.
      - pve_guest - ``iso`` and ``image`` no longer replace a disk or an address,
        and clones keep the settings of their source. With ``vlan_octet``, a changed
        address is refused instead of creating a second guest.
      - pve_install - an empty ``pve_install_known_hosts`` is refused, because a node
        that is off would count as a bare machine.
      - pve_install - no longer installs over a running machine with another image
        in its virtual drive, or selects other disks than those in ``pve_install_disks``.
        iDRAC 8, 9 and 10 boot from the virtual drive.
      - pve_network - keeps ``allow-hotplug``, the order of commands, and the unchanged
        lines of hand-written stanzas.
      - pve_network - refuses to remove an address that corosync or Ceph uses, and
        can raise the MTU of a running cluster.
      - sdn - releases its lock, which blocked all later SDN changes, and fails if
        a node cannot reload its network.
      - vm, container - what Proxmox VE has accepted no longer blocks other changes,
        edits keep unknown keys, and a slot can change to another sort of device.
        Gathering names what it leaves out.
      deprecated_features:
      - Filters - replace ``ha_definitions`` with ``ha`` in the module ``resources``,
        and the option ``tokens`` of ``backup_definitions`` with ``accounts``.
      - Modules - replace ``ceph_info`` with ``node_info``, ``kernel_command_line``
        with ``node_settings``, and the entry point ``dpkg`` of ``pve_host`` with
        ``packages``.
      - Results of modules - in ``node.cluster`` of ``node_info``, replace ``half``
        and ``half_joined`` with ``unfinished``. In ``findings`` of ``validate_inventory``,
        replace ``variable``, ``expected``, ``found`` and ``advice`` with ``path``,
        ``problem`` and ``hint``.
      - Results of roles - replace ``pbs_server_tokens_made`` with ``pbs_server_result.modules.pbs_token``,
        ``pve_access_tokens_made`` with ``pve_access_result.modules.token``, and the
        AWX artifact ``pve_preflight`` with ``proxmox_preflight``.
      - Variables - replace ``pve_storage_config`` with ``pve_storage_definitions``,
        ``pve_mapping_config`` with ``pve_mapping_resources``, and ``pve_ceph_config``
        with ``pve_ceph_settings``.
      major_changes:
      - In a clone, ``make rehearse`` runs your unchanged inventory, or a change to
        it, on a virtual twin that cannot reach your machines. It is also a Molecule
        scenario for your CI. See ``docs/rehearsal.md``.
      - Reboots, network changes, drains and removals lock the cluster against a second
        run. ``cluster_gate`` does the same for your own playbooks.
      - ZFS pools are imported with ``pve_storage_allow_import`` and extended with
        ``pve_storage_allow_extend``. ``pve_storage_shared`` creates shared LVM on
        a SAN. ``gather.yml`` reads both kinds of storage.
      - '``ceph_upgrade.yml`` upgrades Ceph to another release.'
      - '``plan.yml`` shows old and new values. With ``pve_plan_approved``, or in
        the workflow that ``awx.yml`` creates in AWX, ``site.yml`` stops if it finds
        a change that was not approved.'
      - '``restore.yml`` restores some guests, or the whole site on new machines.
        ``drill.yml`` proves that backups boot, and the report shows it. The modules
        are ``guest_backup``, ``guest_restore``, ``guest_drill`` and ``pbs_backup_info``.'
      - '``shutdown.yml`` turns a whole cluster off in the order of HA, guests, Ceph
        and nodes. ``startup.yml`` turns it on again, through the BMCs where there
        are some, and starts exactly the guests that ran before.'
      minor_changes:
      - 'Runs are faster: ``site.yml`` skips the steps without work, and the code
        of the modules is cached. See ``docs/performance.md``.'
      - The collection supports ansible-core 2.17 to 2.22.
      - Upgrades, the removal of a guest and ``verify.yml`` can require recent backups.
      - Values accept more forms, such as ``2 GiB``. See ``docs/values.md``.
      - '``execution-environment.yml`` builds the image for AWX from a clone. ``awx_project_credential``
        names the login for a private Git server.'
      - '``gather.yml`` validates its result. An item that the validation refuses
        is left out with a note, and stays as it is.'
      - '``pve_datacenter_node_dns`` and the module ``node_dns`` set the search domains
        and DNS servers of a node.'
      - guest_firewall - manages the firewall of guests, also as ``firewall`` in ``pve_guests``.
      - node_storage - warns when it adds a ``special`` vdev to an existing pool,
        which cannot be undone.
      - pbs_datastore - ``overwrite_in_use`` takes over the S3 datastore of a lost
        server.
      - pbs_server - a reinstalled server takes over a disk or ZFS pool of ``pbs_server_disks``
        that holds a datastore.
      - pbs_server - stops before it creates an empty datastore that a sync job with
        ``remove_vanished`` would copy over the backups of another server.
      - pve_backup - ``pve_backup_files`` schedules backups of the nodes' configuration
        and of directories in guests, to a backup server or an NFS share (module ``file_backup``).
      - pve_backup - key files may be encrypted with Ansible Vault.
      - pve_cluster - a single node without ``pve_cluster_name`` stays standalone.
      - 'pve_guest - ``state: absent`` removes a single guest that is also in ``pve_guest_remove``.'
      - pve_guest - adds snippets, OCI images, ``locale``, ``address6`` and shared
        IPv6 addresses.
      - pve_network - accepts a gateway outside of a /32, and one address on several
        ports of a routed mesh.
      - pve_preflight - in ``site.yml``, too little hardware on a node that is in
        use is a warning.
      - sdn, pve_sdn - manage and gather fabrics with their nodes, IPAM plugins and
        DNS plugins.
      - vm, container - add ``move_volumes`` and more settings, such as ``args``,
        ``virtiofs``, ``env`` and ``lxc``, which no state resets. They warn if cloud-init
        will regenerate host keys.
      release_summary: 'The collection takes bare machines to a verified Proxmox VE
        cluster with Ceph, backup servers and guests. It now also restores

        guests and whole sites, tests backups, shuts a cluster down and starts it,
        upgrades Ceph, holds a run to an approved plan, and

        rehearses your inventory on a virtual twin.


        All names of 0.1.0 keep working, but some defaults have changed. Read the
        porting guide below. Then run ``validate.yml`` and

        ``plan.yml`` before ``site.yml``.

        '
      security_fixes:
      - A compromised node can no longer override inventory variables, or add connection
        settings to a gathered inventory.
      - Local users can no longer block a run through its lock files, or read files
        with secrets while they are written.
      - With ansible-core 2.22, secrets no longer reach registered results.
      - '``gather.yml`` marks texts that start with ``#jinja2:`` as unsafe. With ansible-core
        2.19 or later, the notes of a guest could run commands on the controller.
        **Search inventories that you have gathered for** ``#jinja2:``.'
      - pbs_user - removes the ACL entries of a removed user. A new user of that name
        inherited them.
    fragments:
    - backups.yml
    - file-backups.yml
    - guests.yml
    - hosts.yml
    - inventory.yml
    - maintenance.yml
    - network.yml
    - rehearsal.yml
    - restore.yml
    - runs.yml
    - shutdown.yml
    - storage.yml
    - summary.yml
    modules:
    - description: Run one step of a Ceph release upgrade
      name: ceph_upgrade
      namespace: ''
    - description: Ask the live cluster before and after a disruptive step
      name: cluster_gate
      namespace: ''
    - description: Change the corosync links of a running cluster
      name: cluster_links
      namespace: ''
    - description: Stop all guests of a cluster for a shutdown, and start them again
      name: cluster_power
      namespace: ''
    - description: Schedule backups of files
      name: file_backup
      namespace: ''
    - description: Back up guests now
      name: guest_backup
      namespace: ''
    - description: Prove that backups can be restored and boot
      name: guest_drill
      namespace: ''
    - description: Manage firewalls of guests
      name: guest_firewall
      namespace: ''
    - description: Restore guests from their backups
      name: guest_restore
      namespace: ''
    - description: Manage snippets
      name: guest_snippet
      namespace: ''
    - description: Check whether a host accepts logins, or wait until that changes
      name: host_connection
      namespace: ''
    - description: Manage DNS resolvers
      name: node_dns
      namespace: ''
    - description: Prepare a node for the shutdown of its cluster, and turn it off
      name: node_power
      namespace: ''
    - description: List the backups of guests on a Proxmox Backup Server
      name: pbs_backup_info
      namespace: ''
    - description: Run a step of one of this collection's roles
      name: step
      namespace: ''
    - description: Create shared LVM storage on the LUNs of a SAN
      name: storage_shared_lvm
      namespace: ''
    objects:
      role:
      - description: Prove that backups can be restored and boot
        name: pve_drill
        namespace: null
      - description: Shut a whole cluster down, and start it again
        name: pve_power
        namespace: null
      - description: Restore guests from their backups
        name: pve_restore
        namespace: null
    plugins:
      filter:
      - description: Choose the Ceph release whose repository the nodes get
        name: ceph_release
        namespace: null
      - description: Decide whether to upgrade a fresh node before it uses Ceph
        name: host_upgrade_due
        namespace: null
      - description: Read a boolean variable that may be text
        name: switch
        namespace: null
      lookup:
      - description: Return the items of a step, or the value of a decision
        name: decided
        namespace: null
      - description: Tell whether a phase or a step has something to do
        name: due
        namespace: null
    release_date: '2026-12-26'
  0.3.0:
    changes:
      breaking_changes:
      - pve_validate - refuses a file of variables that Ansible skips, such as ``group_vars/pve.yml``
        next to ``group_vars/pve/``, and a comment that becomes part of a value in
        the ``:vars`` section of an INI inventory. If that value was a password, the
        comment is part of the password that was set.
      bugfixes:
      - A create that Proxmox answers with an error now fails, even if the item exists
        afterwards.
      - A master key with fewer than 3072 bits, which makes every backup fail, is
        refused, and ``verify.yml`` reports one that a storage already has. A replaced
        ``master_pubkey_file`` is now applied.
      - A run that creates an API token shows the reason of a failure, and what it
        has done.
      - An approved plan can be resumed after a new guest has failed to start.
      - 'Calendar events are checked as Proxmox parses them: ``daily UTC`` is valid,
        and ``Daily``, ``tues`` and ``17..8:00`` are not.'
      - Do not follow the earlier steps of "If the disk is lost, too". A backup between
        them made the copy skip that guest's history, which ``remove_vanished`` then
        removed. ``site.yml`` now also protects a copy in another datastore of the
        same server.
      - Firewall rules - A new rule with several ICMP types in ``dport``, or a service
        name there, is refused on Proxmox VE 9.3, which would not apply it. Older
        releases get a warning.
      - Gathering has a note for each setting of a backup server that it leaves out,
        such as the ``active-encryption-key`` of a push job. A server that is rebuilt
        without it pushes unencrypted backups.
      - Gathering works on a node without ``/etc/resolv.conf``.
      - Inventories can refer to the defaults of earlier releases again, such as ``pve_ceph_release``.
      - 'Items of ``pve_backup_storages`` accept ``recreate: true``, which a change
        of ``server`` or ``datastore`` asks for.'
      - Modules for guests, gather.yml - In the first five minutes after a node had
        failed, they asked it for its guests, and failed after a timeout.
      - Reboots and drains ask Ceph about all OSDs of the node, also those below another
        CRUSH host. Stale placement groups no longer count as clean, and no dead OSD
        or node is given up while no manager reports their states.
      - Resource modules - Keys, values and kinds that the collection does not know
        survive every write. ``overridden`` keeps such items. ``gathered`` and ``gather.yml``
        leave them out with a note, where they used to return an item with another
        meaning. On a backup server, that includes removable datastores, and sync
        jobs with an encryption key.
      - The cluster lock - a run takes over from several killed runs. It was refused
        if one of them had been killed while it waited for the lock.
      - 'The first connection of a cluster to a backup server no longer fails with
        "Cannot find datastore". The server caches permissions for 5 seconds: ``pbs_acl``
        now returns when its changes are in effect, and ``storage`` waits until the
        token sees its datastore.'
      - Users and tokens with an umlaut in the user name can be changed and removed.
      - '``pbs_datastore`` refuses a new maintenance message with a comma, which the
        server cannot store.'
      - '``pbs_namespace`` skips a datastore that is offline with a warning. With
        ``overridden``, it keeps namespaces that contain backups, and ``deleted``
        refuses them before it removes anything.'
      - '``pbs_sync_job`` refuses ``remove_vanished`` for a push from an empty datastore
        to a remote that has backups.'
      - '``pbs_user`` refuses a password for a new user outside the realm ``pbs``.
        For ``NAME@pam``, it replaced the password of the Linux account.'
      - all modules that use the API - a change could fail with a lost connection
        if it came five seconds after the call before it, just as Proxmox VE closed
        the idle connection.
      - awx.yml - It can be run as ``baremetal.proxmox.awx``. A directory of the same
        name was in the way. If you load its generated surveys by path, use ``playbooks/vars/awx_surveys.yml``
        instead of ``playbooks/awx/surveys.yml``.
      - ceph_osd - A DB disk that is too small for the default sizes is refused before
        any OSD is created.
      - ceph_osd - A dead OSD whose DB or WAL is on a shared SSD can be replaced or
        removed. Only its own volume is freed.
      - ceph_osd - Removing an OSD could lose data, because it did not wait for the
        data to move. It now requires that Ceph calls each OSD safe to destroy, and
        that all placement groups are clean. If an earlier release has removed OSDs
        of several hosts at once, check ``ceph health detail`` for incomplete placement
        groups and unfound objects.
      - ceph_osd - The output of a run no longer fails on the forced removal of an
        OSD.
      - ceph_osd - ``cleanup`` no longer wipes a whole disk on which the OSD only
        had a partition.
      - ceph_osd - refuse to wipe a disk with an open logical volume before anything
        changes, also in check mode. The check never saw one, so the run only failed
        when LVM refused to deactivate the volume group.
      - ceph_osd - try again if the monitors do not answer Proxmox before its task
        starts, as can happen right after a reboot.
      - ceph_rgw_bucket - fails if the bucket is still there after its removal, for
        example because a client has just written to it. It reported the bucket as
        removed.
      - certificate - It replaces a staging certificate of Let's Encrypt if the node
        has a production account.
      - cluster_power - a shutdown waits up to 20 seconds for a healthy Ceph. It was
        refused while a placement group was peering for a moment.
      - cluster_power - also shut down a guest that the HA manager starts or moves
        just before it releases its resources.
      - container - Mount points were created without ``backup=1``, so that backups
        left them out and they came back empty. New ones are now backed up. Existing
        ones are not changed, and plan, backup, drill, verify and report name them.
        Set ``backup`` to ``true`` on each, or to ``false`` to leave it out on purpose.
        A plan that creates a mount point has to be approved again.
      - documentation - the page about the stand-in for Proxmox is part of the collection's
        archive, where links to it were dead.
      - guest_migrate - the migration of an HA guest ends when it runs on its new
        node, and fails if the HA manager moves it on. If the HA manager has given
        it up, the module fails after two minutes instead of at its ``timeout``.
      - guest_migrate, node_maintenance, pve_upgrade - fail if the HA manager cannot
        start a guest that has moved, and warn if it has given up the return of one.
        The guests that were shut down for a maintenance start even if the return
        of an HA guest fails.
      - guest_migrate, vm, container - wait until the HA manager takes requests for
        a guest that is moving, new to it or frozen. It dropped the shutdown or migration,
        and a container that was between two nodes or about to start counted as stopped.
      - guest_restore - A guest is no longer replaced by the backup of another guest
        with the same VMID, unless ``name`` or ``backup`` says so.
      - guest_restore - stop a guest that the HA manager is about to start before
        it is replaced. Proxmox VE refused the restore.
      - guest_restore, guest_drill - They work with the guest identities of Proxmox
        VE 9.3, and with an enforced range of VMIDs.
      - guest_restore, vm, container - follow a guest that the HA manager moves to
        another node while it starts or stops.
      - node_maintenance, guest_migrate - They do not choose or accept a node that
        is too old for the identity of a guest.
      - node_maintenance, pve_upgrade - wait until the HA manager has finished moving
        and starting guests. A guest that it still counted on two nodes stopped the
        upgrade after one node if the guest had an ``apart`` rule.
      - node_network - The gateway and addresses of an interface in a VRF no longer
        count as duplicates.
      - node_network - Under ``merged``, an interface can build on a bridge, bond
        or VLAN of the node that ``config`` does not list.
      - node_network, pve_preflight, pve_verify - a NIC that is mistyped or was renamed
        is reported, also if it still has a stanza in ``/etc/network/interfaces``.
        The preflight check is ``nic_exists``. Alternative names of NICs are accepted.
      - node_settings - It takes the name of a node away from an address in ``/etc/hosts``
        that the node no longer has.
      - packages - no longer fails with "No such file or directory" when the module
        of a killed run finishes the installation first.
      - pbs_server_mounts - A mount that is in place is no longer a line of each plan.
      - pve_backup_storages - ``pin=false`` removes the fingerprint that the storage
        had before.
      - pve_ceph - An unknown release of Ceph no longer gets the repository of an
        older one.
      - pve_ceph - ``libpve-storage-perl`` 9.1.8 also counts as too old for the long
        keys of Ceph.
      - pve_ceph - a machine without Proxmox VE stops the run before anything changes.
        ``ceph.yml`` gave it a repository whose key was missing, which made ``apt
        update`` fail.
      - pve_certificate - A change of ``pve_certificate_account`` orders a new certificate.
      - pve_gather - OSDs that ``pve_ceph_osds`` cannot describe, such as those on
        partitions or behind multipath, are left out with a note.
      - pve_gather - S3 users and buckets with settings that the collection lacks,
        such as a suspension or object lock, are left out with a note.
      - pve_host - a disabled corosync is enabled in the run that puts the node into
        a cluster. That took a second run, and a node that rebooted before it had
        no quorum.
      - pve_host, pve_upgrade, pbs_server - the names of the NICs are pinned before
        every new kernel, not only before the next Debian release. NICs with your
        own link files or udev rules are left alone, and alternative names are kept.
      - pve_host, pve_upgrade, pbs_server - with Secure Boot, new hosts get ``proxmox-secure-boot-support``,
        new backup servers also the Proxmox kernel, and no host is rebooted with a
        shim that does not fit its kernel.
      - pve_network - a member of a cluster other than ``pve_cluster_name`` stops
        the run before its network is changed. ``site.yml`` refused it only afterwards,
        and ``network.yml`` not at all.
      - pve_preflight - the USB NIC that a BMC shows to its host no longer counts
        as a duplicate MAC or IP address. It failed all Supermicro servers.
      - pve_validate - An even number of monitors is a warning. So is a bridge or
        port that the inventory does not list, under ``merged``.
      - pve_validate - It no longer proposes an unrelated variable for an unknown
        one.
      - pve_validate - It refuses the entries of ``pve_certificate_domains`` that
        Proxmox VE refuses, such as a wildcard domain.
      - pve_validate - no longer warns of the storage ``local-lvm`` for guests that
        do not name it.
      - rehearsal - a twin of several QEMU machines without KVM could fail to start,
        because SSH or the keys of its certificates took too long. Such a twin also
        accepts the health check ``SLOW_OPS`` of Ceph.
      - rehearsal - on a twin of Proxmox VE 8, the HA service of a node ended as soon
        as it had a running HA guest.
      - rehearsal - the switch between QEMU machines lost frames in each burst, so
        that links of corosync went down for seconds.
      - restore.yml - With ``--check``, it shows the backups of a site whose machines
        do not answer yet. It ended without a message.
      - site.yml, plan.yml - They went on with the first host alone if NetBox did
        not answer, or if a backup server or a node outside ``--limit`` answered with
        an error or too late.
      - startup.yml - It only asks for the power button of the machines whose BMC
        has failed.
      - token - What the token policy forbids is refused before any change, and an
        expiration date that it demands is not reset.
      - usage_info - With ``backup_max_age``, it reads whether a backup is really
        of that guest. ``pve_verify_backup_max_age`` uses that.
      - vm, container - A clone for such a node, and a new VMID outside an enforced
        range, are refused before any change.
      - vm, container - ``require_backup`` refuses a backup that lacks a volume of
        the guest, or is of another guest with the same VMID and name.
      - vm, container, pve_gather - find a guest that migrates while the guests are
        read. It was missing from a gathered inventory, and a run failed because its
        VMID was in use.
      minor_changes:
      - 'A guest''s job in ``pve_backup_files`` can reach the backup server at another
        ``server`` and ``port``. ``site.yml`` tests a new or changed one with a small
        backup, unless it has ``test: false``.'
      - A notification target that is new or has changed gets a test message. ``pve_alerts_test=false``
        turns that off, and ``pve_verify_notifications`` tests all of them.
      - Getting started has a first guest, user and backup job. If you took your ``ansible.cfg``
        from that page, add its section ``ssh_connection``. Without it, a host that
        loses power holds up a run for minutes.
      - If Proxmox Backup Server does not start, the role ``pbs_server`` shows its
        journal.
      - Modules that change something return ``done``, a list of their changes in
        words.
      - On a node, the module ``storage`` saves an encryption key as ``/etc/pve/priv/storage/STORAGE.enc.DIGEST``
        before it replaces or unsets it, and a recreated storage of the type ``pbs``
        keeps its password and keys.
      - One ``site.yml`` builds a backup server in a guest of the cluster.
      - Proxmox VE 9.3 - New are negative node affinity (``exclude`` and ``avoid``
        in ``pve_ha_placement``), the ``expression`` of notification matchers, ``token_policy``,
        ``unique`` and ``enforce`` in ``next_id``, VNets in pools, the content types
        ``vm-vol``, ``vm-state`` and ``ct-vol``, the storage type ``nvmeof``, ``managed_multipath``,
        the module ``multipath_lun``, the Ceph flag ``noautoscale``, Ceph Umbrella,
        and a bond and a VLAN in ``pve_install_answer``. None of it has run on 9.3.
      - The collection no longer patches the import of modules on the hosts and on
        the controller, so a run without changes takes longer. ``/run/baremetal-proxmox-bytecode``
        is no longer used, and goes with the next reboot.
      - The role ``pve_backup`` tests each new or changed storage with a small backup
        and restore, and removes that backup again. ``verify.yml`` fails for a storage
        of ``pve_backup_storages`` through which no backup has gone with its present
        settings and keys. If it reports one after the update, run ``backup.yml``
        once.
      - The validation warns if nobody would hear of a failed backup.
      - The virtual rack and rehearsals play Proxmox VE 9.3. ``RACK_PROXMOX=9.2``
        selects the earlier release.
      - '``playbooks/backup_server_recovery.yml`` rebuilds a backup server whose disks
        are lost from the copies of its sync jobs. It holds backups, prune and sync
        jobs until both sides are compared, and gives each group to its token.'
      - accept.yml - Proves a new rack by using it, and writes a page, JSON and JUnit
        XML. Its stages test cabling, sameness, networks, disks, guests and failures.
        See ``docs/accept.md``. ``awx.yml`` creates a template for it.
      - awx.yml - Schedules ``verify.yml`` and a plan that fails on drift. Set ``awx_verify_schedule``
        and ``awx_drift_schedule`` to an empty text if you do not want them.
      - bmc - The option ``reset`` restarts a machine without a shutdown.
      - ceph_osd - With ``start_failed`` off, as in ``site.yml``, an OSD that has
        failed or does not start only gets a warning. ``ceph.yml`` starts it and waits.
      - node_info - It returns the nodes in ``maintenance``.
      - node_network - A bridge takes ``hwaddress``.
      - packages - ``bootable`` prepares a host for a reboot. ``node_info`` returns
        ``secure_boot``.
      - pbs_server - A backup server gets installation, preflight, network, host settings,
        certificates, realms, notifications, metric servers, options and encryption
        keys. ``gather.yml`` includes these, and its disks and mounts.
      - plan.yml - failed preflight checks, missing storages, images and other references,
        and the health problems of a cluster with nothing to change are marked with
        ``x``, and count for ``pve_plan_fail``. The last line says whether ``site.yml``
        would fail.
      - plan.yml - shows the changed lines of a long list or text, not the whole list
        twice.
      - pve_alerts - One declaration routes the notifications of nodes and backup
        servers to mail and webhooks, sets up a mail relay and log forwarding, and
        has the nodes report quorum, links, bonds, Ceph, storages, backups and certificates.
        See ``docs/alerts.md``.
      - pve_base - Sets an APT proxy and the site's CA certificates before the first
        package is installed.
      - pve_ceph - It only waits for health checks that the run has caused, or that
        its changes are to cure. To check the health of Ceph, run ``verify.yml``.
      - pve_gather - It writes the inventory without a host that is off, and fails
        afterwards.
      - pve_guest_pairs - With ``check``, the shared address follows a service.
      - pve_host_kernel, pbs_server_kernel - Pin a kernel. With any pin, ``upgrade.yml``
        no longer reboots for a newer one.
      - pve_read_timeout - Sets how long plan, preflight, verification and report
        wait for a slow host. The default is 180 seconds.
      - pve_report - Lists administrators without a second factor, tokens without
        an expiry, and undeclared users and ACL entries.
      - pve_security - Manages the administrators' SSH keys and an optional hardening
        profile. A change that locks the controller out is rolled back.
      - pve_task_hooks - Your own tasks can run before and after each phase, and around
        the upgrade of each node. The plan lists them, and they work with an approved
        plan. See ``docs/hooks.md``.
      - pve_validate - It names the counterparts of more variables of lae.proxmox.
      - pve_validate - warns of variables that reach no node or backup server, or
        that another file replaces, and of SDN zones with DHCP if ``pve_host_packages``
        lacks ``dnsmasq``.
      - pve_validate, pve_preflight - warn if corosync runs over a bond with slow
        LACP or a ``balance-*`` mode.
      - pve_verify - The flags in ``pve_ceph_flags``, and ``noout`` of a node in maintenance,
        are no findings.
      - realm - The option ``sync`` synchronizes a realm at once, so that an ACL entry
        can name a group that is not synced yet.
      - rehearsal - a VLAN-aware bridge needs QEMU only if an interface, a guest or
        an SDN zone uses a VLAN. Otherwise, the twin has containers with a plain bridge,
        and the summary says so. Select the backend ``metal`` to keep the bridge VLAN-aware.
      - rehearsal - you no longer need a clone. ``pip install 'git+URL#subdirectory=rehearsal'``
        installs the commands ``pve-rehearse`` and ``pve-rack``, and the rehearsal
        uses the installed collection. ``make rehearse``, ``tools/rehearse`` and ``python3
        -m rack`` work as before.
      - resources - ``missing`` in ``ha`` skips guests that do not exist.
      - site.yml - It goes on without a node or backup server that is off, as long
        as the cluster has quorum, and fails at its end. A failed verification no
        longer holds up the phases after it. See ``docs/broken.md``.
      - site.yml, plan.yml - They warn once of a Proxmox VE that is newer than the
        tested one.
      - verify.yml - Also fails for a degraded bond, and for a backup server that
        cannot be read, or has a failed job, a damaged backup or a full datastore.
        The report shows jobs and datastores.
      - vm, container - The option ``offline`` skips the guests of a node that is
        offline, and ``missing`` those that do not exist.
      - vm, container - the message about a missing storage lists the storages that
        would do.
      release_summary: 'The collection now proves a new rack by using it (``accept.yml``),
        sends alerts, runs your own tasks between its phases, rebuilds

        a backup server, and goes on without a node that is off. It keeps the settings
        of a newer Proxmox VE that it does not know. The

        support for Proxmox VE 9.3 is written from its source, and has not run on
        it.


        Several fixes protect data, and some ask you to act. Read those about mount
        points of containers, the removal of OSDs, backups

        dated in the future and users from LDAP. Then run ``validate.yml`` and ``plan.yml``
        before ``site.yml``.

        '
      security_fixes:
      - Backups dated in the future fail ``verify.yml``, which now also asks the servers
        of ``pve_backup_storages``. They no longer satisfy a maximum age, count as
        the latest backup, or push out the tar archives of file backups.
      - The documentation claimed that an attacker who controls the cluster cannot
        destroy its backups. With the cluster's token, backups dated in the future
        make a prune job remove the real ones. Keep a pulled copy with its own retention,
        see "If the cluster is compromised" in ``docs/backup.md``.
      - user - A gathered inventory gave users the groups back that an LDAP sync had
        taken from them. The members of synced groups are now left to the directory,
        and ``gather.yml`` leaves out synced users and groups. Take them out of an
        inventory that an earlier release has gathered, together with ACL entries
        for single users of that realm.
    fragments:
    - accept.yml
    - alerts.yml
    - awx-playbook-name.yml
    - backup-gaps.yml
    - backup-server-member.yml
    - backup-server-permissions.yml
    - backup-server-recovery.yml
    - backup-server.yml
    - backup-test.yml
    - backups-from-the-future.yml
    - ceph-open-volumes.yml
    - ceph-removal.yml
    - ceph-without-proxmox.yml
    - corosync-at-boot.yml
    - directories.yml
    - failures.yml
    - foreign-member-network.yml
    - getting-started.yml
    - ha-settling.yml
    - hooks.yml
    - hosts-that-are-lost.yml
    - ignored-settings.yml
    - ill-cluster.yml
    - leftover-records.yml
    - new-kernels.yml
    - newer-proxmox.yml
    - nics.yml
    - plan.yml
    - rehearsal-package.yml
    - rehearsal-without-kvm.yml
    - release-summary.yml
    - shutdown-peering.yml
    - site.yml
    - two-killed-runs.yml
    - valid-clusters.yml
    - write-after-a-pause.yml
    modules:
    - description: Start, migrate, back up and restore a canary guest
      name: accept_canary
      namespace: ''
    - description: Remove what the acceptance tests have left
      name: accept_cleanup
      namespace: ''
    - description: Measure disk latency, or run a disk or memory burn\-in
      name: accept_disks
      namespace: ''
    - description: Take a link of a node down for a moment, or reset the node
      name: accept_fault
      namespace: ''
    - description: Send frames on each VLAN and NIC, and tell which arrive
      name: accept_frames
      namespace: ''
    - description: Read what the acceptance tests need to know
      name: accept_info
      namespace: ''
    - description: Measure the throughput to another node
      name: accept_network
      namespace: ''
    - description: Create a scratch pool in Ceph, and measure its throughput
      name: accept_pool
      namespace: ''
    - description: Install the tools of the acceptance tests
      name: accept_tools
      namespace: ''
    - description: Measure what the reset of another node interrupts
      name: accept_watch
      namespace: ''
    - description: Gather who can do what in a cluster
      name: access_info
      namespace: ''
    - description: Manage multipath LUNs
      name: multipath_lun
      namespace: ''
    - description: Set up mail, log forwarding and the watch on a machine
      name: node_alerts
      namespace: ''
    - description: Set the APT proxy and the CA certificates of a machine
      name: node_base
      namespace: ''
    - description: Manage root's SSH keys and a hardening profile that a cluster survives
      name: node_security
      namespace: ''
    - description: Send a test message to notification targets
      name: notification_test
      namespace: ''
    - description: Manage ACME accounts on Proxmox Backup Server
      name: pbs_acme_account
      namespace: ''
    - description: Manage ACME plugins on Proxmox Backup Server
      name: pbs_acme_plugin
      namespace: ''
    - description: Manage the certificate of a Proxmox Backup Server
      name: pbs_certificate
      namespace: ''
    - description: Manage DNS resolvers on Proxmox Backup Server
      name: pbs_dns
      namespace: ''
    - description: Manage encryption keys of sync jobs on Proxmox Backup Server
      name: pbs_encryption_key
      namespace: ''
    - description: Manage metric servers on Proxmox Backup Server
      name: pbs_metric_server
      namespace: ''
    - description: Manage node options on Proxmox Backup Server
      name: pbs_node_options
      namespace: ''
    - description: Manage notification matchers on Proxmox Backup Server
      name: pbs_notification_matcher
      namespace: ''
    - description: Manage notification targets on Proxmox Backup Server
      name: pbs_notification_target
      namespace: ''
    - description: Send a test message to the notification targets of a Proxmox Backup
        Server
      name: pbs_notification_test
      namespace: ''
    - description: Manage authentication realms on Proxmox Backup Server
      name: pbs_realm
      namespace: ''
    - description: Copy the backups of a lost backup server back from their copies
      name: pbs_recovery
      namespace: ''
    - description: Set the subscription key of a Proxmox Backup Server
      name: pbs_subscription
      namespace: ''
    - description: Remove test backups from a Proxmox Backup Server
      name: pbs_test_cleanup
      namespace: ''
    - description: Make a cluster trust the new certificate of a backup server
      name: storage_pbs_fingerprint
      namespace: ''
    - description: Test storages on a backup server with a small backup
      name: storage_pbs_test
      namespace: ''
    objects:
      role:
      - description: Prove a new rack before it carries guests
        name: pve_accept
        namespace: null
      - description: Make failures reach a person
        name: pve_alerts
        namespace: null
      - description: Set the APT proxy and the CA certificates of the site
        name: pve_base
        namespace: null
      - description: Manage the administrators' SSH keys and the hardening profile
        name: pve_security
        namespace: null
    release_date: '2027-01-01'
  0.4.0:
    changes:
      bugfixes:
      - A move of volumes and a drain name the unused disks that keep a guest on its
        node.
      - A node in ``pve_verify_members`` that ``--limit`` leaves out is no longer
        said to be unreachable over SSH.
      - A proxy login with a line end is refused, and so is an impossible port of
        the proxy, the heartbeat or a webhook for alerts. The limit of 50,000 items
        also applies to a list that is written as text.
      - A running virtual rack that goes from Proxmox VE 9.2 to 9.3 is offered the
        new packages, whichever were built first.
      - A workflow of AWX with hooks refuses a commit that was pushed after its plan.
      - AWX shows the whole plan, beginning with the verdict and all that fails, destroys
        or interrupts.
      - Acceptance, preflight and the report show the label of a switch port whose
        LLDP ID is an internal number.
      - An inventory source of AWX finds the plugin ``baremetal.proxmox.guests`` in
        a clone of this repository.
      - Answers in a survey of AWX keep their text with ansible-core 2.19 and later.
        ``0110`` was read as 72, and ``on`` as true.
      - Hooks with relative paths are found in jobs of AWX.
      - In AWX, ``plan.yml`` fails if ``site.yml`` would fail, so that a workflow
        stops before its approval. Exit codes in a shell are the same as before.
      - In AWX, the node that creates the cluster and keeps token files could differ
        from job to job. It is now the first by name. If another node has such files
        outside of ``/etc/pve/priv``, name it in ``pve_cluster_first_node``.
      - Migrations, shutdowns, snapshots, backups and other tasks no longer fail with
        ``can't lock file`` right after a VM was rolled back, or stopped and started.
        They wait for the lock for about a minute.
      - Namespaces of NVMe over Fabrics with native multipath counted as local disks.
        ``accept.yml`` wrote to those that looked empty, and the checks against two
        hosts on one LUN missed them. A backup server no longer takes over such a
        disk.
      - New guests, images and migrations avoid a node on which their storage is not
        active.
      - Of a prefix that is a pool in NetBox, a guest gets a usable address. A network
        address that was reserved for it is released.
      - Plans and runs name what happens, such as ``start the manager`` for a stopped
        one, ``remove`` for a file, and the return of an HA guest after an upgrade.
        Approved plans of 0.3.0 still match, unless you use alerts. In that case,
        run ``alerts.yml`` first, or plan again.
      - The callback ``phases`` shows the value of ``debug`` with ``var``, and the
        whole output of a crashed module.
      - The heartbeat stops while the watch of any node cannot read.
      - The playbooks ``new.yml`` and ``gather.yml`` keep a jump host from the command
        line or from ``ansible_ssh_args``.
      - The text of one PEM file is valid as ``pve_base_ca_certificates``. The URLs
        of webhooks, the heartbeat and the proxy may have a line end.
      - The watch and ``verify.yml`` notice a bond member that has left its LACP group
        or has vanished.
      - With ``playbook_dir`` in its path, a backup key was saved inside the installed
        collection, which an update deletes. **Before you update, move your files
        out of its directory** ``playbooks``, and use ``inventory_dir``. A deleted
        key is saved again from the cluster once the path is corrected. No new key,
        token secret, inventory or state of the installer is written there. The validation
        warns of such paths, and of the lookup ``password`` with a relative one.
      - With ``pve_guest_netbox.vrf``, a prefix that only exists globally can be used.
        A reservation in another VRF is refused, because another device may have that
        address. Move or delete it in NetBox.
      - With ansible-core 2.19 and later, a workflow of AWX no longer refuses its
        own approved plan. ``plan.yml`` returns the further artifact ``proxmox_plan_text``
        for this.
      - With ansible-core 2.22, a secret that is a plain word, such as the path of
        a webhook, is no longer masked inside names in the plan.
      - With our ``ansible.cfg``, certificates and keys in the directory of an inventory
        no longer fail the run.
      - accept.yml - A healthy network failed if the processor limited iperf3. The
        stage is now incomplete instead. On Proxmox VE 8, links above 25 Gbit/s get
        four processes, so a firewall has to allow the TCP ports 60047 to 60050, or
        7297 to 7300 for Ceph.
      - accept.yml - A node resets itself if its serial number is a factory default,
        is that of another node, or is not the one in its BMC.
      - accept.yml - Racks passed with lost frames, rising error counters, flapping
        or half-duplex links, a PCIe link that is too slow, many retransmissions,
        a high latency, or links far below the speed of their cards. If a slow link
        is intended, declare the ``speed`` of its network.
      - accept.yml - While a node is absent, disks that it might share are left out.
        No disk is written that a guest of any node names.
      - accept.yml - a timer arms HA again if the run is killed during the stage ``failure``.
      - accept.yml - fails a rack that ``verify.yml`` fails, with any tags. That includes
        a node that is off, even if ``pve_accept_known`` lists it. The page begins
        with the verdict, and the JSON has ``accepted`` and ``problems``.
      - accept.yml - fails racks whose disks, OSDs, pool or canary are all slow, disks
        whose SMART attributes show damage or wear, and corosync links that share
        one NIC. For slow or virtual hardware, raise the new keys of ``pve_accept_limits``.
      - accept.yml - names a disk whose first write outlasts the test, and does not
        blame a storage if the canary cannot start.
      - accept.yml - the stage ``function`` no longer fails on a VM's lock in a healthy
        cluster, or blames the network for it.
      - awx.yml - an empty schedule variable removes the existing schedule, and a
        second run no longer changes the workflow.
      - backup_job - the two jobs of the example pruned each other's backups. If you
        have copied them, give both one retention, or separate guests.
      - backup_server_recovery.yml - it fails if the inventory or ``--limit`` leaves
        no backup server. It used to report success.
      - bmc - A missing virtual drive or boot device is reported before the first
        change, also in check mode. Spaces around a serial number are ignored, and
        a number that several machines of one BMC have is refused.
      - bmc - Power and reset work if virtual media is missing, forbidden or broken,
        and on machines that list their GPU board as a system.
      - bmc - The module waits until the drive shows an insertion or an ejection,
        and fails before it turns the machine on if that has failed.
      - bmc - Virtual media works with iLO 4, with drives without media types, and
        if the first drive is only for the console. An iDRAC without a brand boots
        its virtual drive instead of the physical one.
      - ceph_pool - a listed ``.mgr`` that does not exist yet is postponed, instead
        of being created as a pool for guests.
      - cluster_gate - no longer arms HA at the end of a network change while a node
        with HA guests is cut off. That node has not fenced itself, so its guests
        could have run twice.
      - guest_backup - no longer fails if the guest already has as many backups as
        the retention of the storage keeps.
      - guest_drill - a VM without a guest agent is no longer said not to boot.
      - guest_rollback - waits for the start of the guest, and warns if it fails.
      - install.yml - A wrong BMC address could cut the power of another machine.
        One that is on is now only turned off after its BMC has shown the serial number
        or the MAC address, and has inserted the image. If a BMC shows neither, turn
        the machine off yourself.
      - install.yml - asks the other nodes whether they know a silent machine also
        with ``--limit``, or if they have no BMC.
      - install.yml - finds a NIC by a PCI address in capitals, and by an alternative
        name.
      - 'install.yml - refuses before a machine is turned on what the installer would
        stop at: a NIC with a name of your own and without ``match``, a first-boot
        program that the image lacks, and options that its release does not know.
        It also refuses the image of another product, and a second image for the same
        product in one run, which replaced the first.'
      - install.yml - the answer server also listens on IPv6, and no longer serves
        the answers that a killed run has left.
      - node_maintenance - ``*`` in ``guests`` and ``pve_upgrade_guests`` only applies
        to guests that no other entry names. AWX sorts it to the front, where it let
        an upgrade interrupt guests with the rule ``migrate`` or ``keep``.
      - 'node_network - adds ``bridge_vids: 2-4094`` to a VLAN-aware bridge that lacks
        the line, and so passes no VLANs. Earlier releases have gathered this value
        for such a bridge. Remove it from the inventory if the bridge should stay
        as it is.'
      - 'node_network - adds a listed ``bond_miimon: 100`` to a bond that lacks the
        line, and so does not notice a failed link. Earlier releases have gathered
        this value for such a bond. Remove it from the inventory if the bond uses
        ARP monitoring.'
      - node_network - refuses to take the uplink or a VLAN from a running guest because
        an option is omitted. List the option, or set it to ``[]`` or ``false``. The
        plan names the guests that a change disconnects, so approve such a plan again.
      - node_storage, pbs_disk - the stopped mount unit of a listed file system is
        started, unless the mount would hide files. It ended ``site.yml`` before users
        and guests.
      - pve_alerts_syslog - over TLS, each message begins with its length (RFC 5425),
        without which syslog-ng's ``syslog()`` got nothing. The next run changes the
        file and restarts rsyslog. For a receiver that expects plain lines, such as
        syslog-ng's ``network()``, set the new option ``framing`` to ``newline``.
      - pve_alerts_webhooks - templates in the URL and the headers are filled in.
        They were refused, or sent as they were typed. ``title`` and ``message`` need
        ``url-encode`` in a URL, and ``message`` needs ``escape`` in a header.
      - pve_guest - the cloud-init drive of a new VM is ``scsi30``, where cloud kernels
        find it on ``q35``, too. A plan of 0.3.0 that creates such a VM has to be
        approved again.
      - pve_security - Keys with options that sshd does not accept are refused. Tabs
        and escaped quotes are accepted.
      - replication_job - runs no longer fail after a replicated guest has migrated
        or failed over. If the ``target`` of an existing job has neither the guest
        nor a replica, the module warns instead of failing.
      - restore.yml - the restore of a whole site no longer crashes with ``pve_base_proxy``
        or ``pve_base_ca_certificates``.
      - upgrade.yml - The upgrade to Proxmox VE 9 stops at every warning of ``pve8to9``
        after which a guest may not start or have no network, such as settings in
        ``/etc/sysctl.conf``. Repair it, or put a part of its text in ``pve_upgrade_accept``.
      - vm - the sizes of TPM states and EFI disks are not compared, and a size that
        a storage has rounded up is accepted.
      - vm, container - a run during a backup no longer fails, or tries to shut down
        a stopped VM. A change waits for the backup.
      major_changes:
      - With ``pve_gather_project``, ``new.yml`` and ``gather.yml`` write a whole
        project that runs in a shell, with Molecule and in AWX. See ``docs/project.md``.
      minor_changes:
      - A gathered inventory has the pool ``.mgr`` and those of CephFS if they do
        not use the default CRUSH rule.
      - A job warns of what is lost when it ends. That is pages, the files of the
        plan and of preflight, generated passwords, the host keys of new machines,
        and the secrets of tokens without ``secret_file``.
      - A network in ``pve_networks`` can declare the ``speed`` of its links in Mbit/s,
        which ``accept.yml`` then expects.
      - A warning, note or error that several hosts have in common is shown once,
        with these hosts.
      - AWX loses the order of hosts and keys. The validation warns where it matters.
        State it with ``pve_cluster_first_node``, and by writing ``pve_guest_storages``
        and ``pve_upgrade_guests`` as lists.
      - Certificates get a warning in their last 14 days everywhere, where the report
        had 30 and the watch 12. The report follows ``pve_alerts_full_percent`` and
        ``pve_alerts_backup_max_age``.
      - Hosts with arm64 and Debian 13 are accepted, and new ARM VMs get a CPU type
        and firmware that suit them. This follows Proxmox's source, and has not run
        on such a machine.
      - In AWX, a job ends with its changes, messages and errors, in check mode too.
        If the project has your own ``ansible.cfg``, add ``callbacks_enabled = baremetal.proxmox.summary``.
        Do not set ``ANSIBLE_STDOUT_CALLBACK`` in AWX, because it breaks project syncs.
      - Jobs of AWX return the artifacts ``proxmox_report`` and ``proxmox_drills``.
        With ``pve_report_archive``, a host of the inventory keeps a copy of each
        report and acceptance result.
      - Molecule no longer needs a clone. The package ``pve-rehearsal`` installs it,
        and the collection has the playbooks of the scenario.
      - Preflight reports a slow or broken network once, not for each pair of hosts.
        More than three names that a host cannot resolve are one finding.
      - The playbooks and roles send each host only the code that it needs, which
        makes runs faster.
      - The validation warns before a backup key is saved in a temporary directory,
        such as the home directory of Semaphore.
      - The validation warns of ``group_vars`` and ``host_vars`` beside your playbook,
        of unknown and invalid variables on ``import_playbook``, of a role that a
        hook will not find, and of playbooks of another version than the installed
        collection.
      - The validation warns of a root or BMC password with a line end, of a mail
        or syslog port that does not fit its encryption, and of ``pve_alerts_severities``
        without ``error``.
      - The validation, the plan and the modules warn of HA guests that cannot be
        recovered, replication and backup jobs that would fail, VLANs that a bridge
        does not carry, and CRUSH rules that stop the autoscaler. See ``docs/together.md``.
      - The validation, the plan, ``backup_job`` and ``pbs_prune_job`` warn of jobs
        that prune each other's backups, and say what is kept.
      - The variable ``pve_verify_known`` accepts a problem by its ID, with a reason.
      - The verification and the report tell a cause once, with its consequences.
        ``verify.yml`` warns of worn disks, readings that hang, filling storages,
        missing backups, and the disks of backup servers.
      - Under Mitogen, the modules say to use the strategy ``linear``.
      - With ``-v``, a step names its module.
      - With the JSON Schemas in ``schemas``, an editor completes and explains the
        variables, and marks typos. See ``docs/values.md``.
      - With the state ``merged``, modules warn if a dict, such as ``migration``,
        or a network interface loses a setting that it omits.
      - '``verify.yml``, the watch and the report share one table of checks (``docs/health.md``).
        The watch now also reports services, storages, file systems, disks, pools,
        HA, and the datastores and the certificate of a backup server. Run ``alerts.yml``
        on all hosts to update it. Open problems are not sent again.'
      - awx.yml - it now writes the surveys of ``deploy``, ``start up``, ``restore
        the whole site`` and the workflow, too. If you have added questions or extra
        variables to these, copy the template in AWX before you run it.
      - awx.yml - the template ``restore the whole site`` requires the name of the
        cluster. If you launch it through the API, add ``pve_restore_confirm``. A
        shell does not need it.
      - awx.yml - there are templates for the report and for the upgrade of Ceph.
        Upgrades offer check mode and a limit, and surveys ask for ``pve_power_force``,
        ``pve_power_skip``, ``ceph_allow_wipe`` and others. Update the image, and
        run the playbook again to get them.
      - awx.yml - with ``awx_inventory_source``, it creates the inventory, which AWX
        then takes from your repository before each job.
      - bmc - With ``require_identity``, a machine that is on is left alone unless
        its BMC shows ``serial`` or the new option ``mac``.
      - bmc - ``protocol=ipmi`` controls power and boot device of machines without
        Redfish, and ``boot_mode`` chooses UEFI or BIOS. Install ``pyghmi`` on the
        controller. For the playbooks, set ``pve_install_bmc_protocol``, or ``protocol``
        in ``pve_power_bmc``.
      - guest_image - unpacks compressed disk images, and takes a cloud image named
        ``.img``.
      - install.yml - ``pve_install_method`` installs machines over the network or
        from a stick, also without a BMC.
      - install_answer - supports check mode, in which it checks the answer against
        the image.
      - pve_alerts - backup servers with recipients, webhooks or ``pve_alerts_watch``
        run the watch, too. After the update, the plan installs its program, settings,
        templates and timer on each such server, and updates its program, settings
        and unit on each node. To keep a server as it is, set ``pve_alerts_watch``
        to false for it.
      - 'vm - new volumes on file storages are ``qcow2``, so that the VM has snapshots.
        Set ``format: raw`` on the volume or the storage for raw files. An imported
        VM gets the CPU type and SCSI controller of other new VMs if its source names
        none.'
      - vm, container - a template on a local storage can be cloned to any node.
      release_summary: "Some fixes ask you to act. The sections below have the details.\n\n-
        **Before you update**, move keys and other files of yours out of the directory
        ``playbooks`` of the installed collection. An update\n  deletes it. This concerns
        paths with ``playbook_dir``.\n- Give VMs that were created with ``cipassword``
        a new password. It was stored in clear, and clones kept that of their source.\n-
        Replace tokens and logins that a failed run has printed: those with a line
        end, and those in the URL of NetBox or of a keyring.\n- If sshd has ``Match``
        blocks, or you have revoked several keys on one line, check them and run ``security.yml``.\n-
        If you have copied the two backup jobs of the example, give them one retention.
        They prune each other's backups.\n- If your syslog server expects plain lines
        over TLS, set ``framing: newline``.\n- In a gathered inventory, remove ``bridge_vids``
        and ``bond_miimon`` from interfaces that should stay without them.\n- In AWX,
        copy templates to which you have added questions or variables. Then update
        the image, and run ``awx.yml`` again.\n\nRun ``validate.yml`` and ``plan.yml``
        before ``site.yml``.\n\nThe collection now writes a whole project for a shell,
        Molecule and AWX, installs machines over the network, and warns of settings\nthat
        defeat each other. ``verify.yml``, the watch and the report share their checks,
        and ``accept.yml`` fails more bad hardware.\n"
      security_fixes:
      - A token for NetBox or for Proxmox's API that had a line end was printed in
        the error, as was a login in the URL of NetBox or of a keyring. The line end
        is now dropped. Replace secrets that are in the logs of such failed runs.
      - pve_security - Beside ``Match`` blocks of sshd, the profile left root's password
        allowed, or opened root's login to all addresses, and the keys hid a block's
        ``AuthorizedKeysFile``. Check that your blocks let the nodes reach each other,
        and run ``security.yml``.
      - pve_security - Of several revoked keys on one line, only the first was revoked.
        Such a line is now refused. Give each key its own.
      - pve_security - fail2ban bans on all ports of sshd, not only on 22.
      - 'vm - a new clone gets its own ``cipassword`` if its source has one, too.
        Existing clones still have that of their source, until a run with ``update_password:
        always``.'
      - 'vm - the ``cipassword`` of a new VM was stored in clear, in its configuration,
        its cloud-init drive and its backups. It is now hashed, and a run on a node
        warns of listed VMs that are affected. Give each a new password, run once
        with ``update_password: always``, then stop and start it. Old backups and
        snapshots keep the old password.'
    fragments:
    - accept-disks.yml
    - accept-links.yml
    - alerts-delivery.yml
    - arm64.yml
    - awx-setup.yml
    - bmc.yml
    - files-in-the-collection.yml
    - files-of-jobs.yml
    - guests.yml
    - health.yml
    - install.yml
    - netbox.yml
    - network-guests.yml
    - output.yml
    - plan-in-awx.yml
    - project.yml
    - rack-repository-date.yml
    - replication.yml
    - restore-site.yml
    - retention.yml
    - schema.yml
    - secrets-in-errors.yml
    - shared-luns.yml
    - single-values.yml
    - speed.yml
    - ssh.yml
    - stopped-mount.yml
    - stranded-ha.yml
    - summary.yml
    - together.yml
    - upgrade-warnings.yml
    - vm-lock.yml
    modules:
    - description: Start a timer that arms HA if the acceptance tests are killed
      name: accept_timer
      namespace: ''
    - description: Wait for installations, and say which are missing
      name: install_wait
      namespace: ''
    plugins:
      callback:
      - description: End a job of AWX with its changes, messages and errors
        name: summary
        namespace: null
    release_date: '2027-01-02'
  0.5.0:
    changes:
      breaking_changes:
      - Ceph - Warnings that do not affect redundancy, such as ``BLUESTORE_SLOW_OP_ALERT``,
        ``RECENT_CRASH`` and overdue scrubs, no longer block maintenance or fail ``verify.yml``.
        They are reported as warnings.
      - Concurrent runs that configure resources take turns. The second run shows
        who started the first, waits for its turn, and then checks its approved plan
        again.
      - Guests are created, cloned, started, stopped and removed two at a time on
        each node. Migrations and drains follow the datacenter's ``max_workers``.
        ``pve_guest_workers`` overrides both limits, and a value of 1 restores sequential
        processing. Images are downloaded two at a time. Long operations show their
        progress.
      - The preflight checks report a CD or DVD that is still a package source (``apt_cdrom``),
        and a ``grub-pc`` whose boot disk is not set or is missing (``grub_devices``).
        An installation or upgrade that would fail because of this GRUB setting stops
        before it changes any package.
      - guest_migrate, node_maintenance - detect a failing replication job before
        the first guest stops. ``ha_resource`` warns about such a job.
      - pve_ceph - A run stops before it creates a cluster with Ceph 19.2.6, 20.2.4
        or later on a kernel older than 7.0, which cannot use the new keys for CephFS
        or containers. Validation warns if ``pve_host_kernel`` pins such a kernel.
      - pve_firewall - refuses a change that would drop the SDN or Ceph traffic of
        running guests. To allow it, set ``pve_firewall_allow_disconnect``, or ``allow_disconnect``
        in the firewall modules.
      - pve_guest - If a pool, a replication job or an HA list still names a guest
        that the run removes, the run stops before the removal instead of failing
        after it. The run also reports backup jobs and ACL entries that refer to the
        guest.
      - pve_guest - ``address``, ``address6`` and ``ssh_keys`` of an entry now apply
        to a VM with the ``windows-11`` or ``appliance`` preset if it has a cloud-init
        drive. The plan shows this change for existing VMs.
      - pve_guest - new clones and imported VMs get ``memory`` and ``disk`` from ``pve_guest_defaults``,
        and a new VM with options for ``scsi0`` gets the default ``disk``. Existing
        guests stay as they are.
      - pve_install - validates ``pve_install_address``, ``pve_install_port`` and
        ``pve_install_boot_port``.
      - pve_sdn - checks the bridges, tunnels, DHCP servers and BGP sessions of every
        node after a change, and fails if one is missing. ``verify.yml`` and the alerts
        have the same checks, with the IDs ``vnet``, ``tunnel``, ``dhcp``, ``frr``
        and ``bgp``.
      - sdn - names each guest that loses its VNet, uplink, tunnel, gateway, NAT or
        DHCP. If a running guest would lose one of them only because an option is
        omitted, the change is refused.
      - sdn - refuses to apply while a node has pending changes to its host network,
        instead of activating them.
      - vm, container, guest_restore - refuse to remove or replace a guest if another
        guest uses one of its volumes, because Proxmox would delete that volume. The
        check does not run with ``api_host``.
      - vm, container, guest_restore, replication_job - refuse operations that a storage
        does not support before making any change, even in check mode. Examples are
        the removal of a template with linked clones, a volume that cannot be replicated,
        and an unlimited volume on LVM.
      bugfixes:
      - All checks, phases and reports accept the aliases that the modules accept,
        which are ``name`` for the identifier of an item and Proxmox's spelling with
        dashes. For example, a security group with ``name`` no longer fails validation.
      - Health checks - A failed hot spare of a ZFS pool is a warning.
      - Health checks - A new SSD whose firmware counts ``SSD_Life_Left`` up, such
        as Kingston's A400, is no longer reported as worn out.
      - Health checks - An unmounted removable datastore, and a maintenance mode that
        is not in the inventory, no longer count as problems.
      - Health checks - The ZFS pools of a backup server are checked for faulty disks
        and data errors. A degraded pool is now reported under the ID of its faulty
        disk. If ``pve_verify_known`` has ``zfs/SERVER/POOL/state``, add the ID of
        that disk.
      - Health checks - The first backups to a datastore no longer cause a warning
        that it will soon be full.
      - Health checks - ``verify.yml`` reports a failed garbage collection even if
        none has ever succeeded.
      - In playbook runs, error hints name the inventory variable, such as ``pve_guest_remove``,
        instead of the module option.
      - On plain Debian and on backup servers, a new bridge or bond gets the MAC address
        of its first port instead of a generated one.
      - Rollbacks, snapshot removals and migrations wait for a running replication
        job. After a rollback or ``move_volumes``, the jobs are scheduled immediately.
      - The HTML report shows a storage or datastore as full above ``pve_alerts_full_percent``,
        instead of always above 85 percent.
      - The NAT examples now work for guests that have a firewall. If you copied one,
        add the conntrack rule that validation shows.
      - The reasons in ``pve_verify_known``, ``pve_accept_known`` and ``pve_preflight_overrides``
        are shown on one line, without control characters.
      - '``inet6 auto`` in ``/etc/network/interfaces``, and ``method6: auto``, work
        before Proxmox''s packages are installed. A bridge that gets ``method6: auto``
        in addition to IPv4 accepts router advertisements.'
      - awx.yml - keeps your survey questions, and no longer makes the cluster name
        mandatory in an existing ``restore the whole site`` template.
      - ceph_fs - A file system can be removed while a metadata server reports ``MDS_TRIM``
        or ``MDS_CACHE_OVERSIZED``.
      - ceph_osd - For an OSD without LVM, ``cleanup`` also removes the copies of
        its label, and no longer warns about a DB device that the OSD does not have.
      - ceph_upgrade - An accepted or muted MDS warning no longer stops the upgrade
        when it changes ``max_mds``.
      - container - round new sizes up to whole MiB, and remove linked clones on ZFS
        before their template.
      - firewall_confirm - retries if a busy node is still loading the rules, instead
        of failing at once.
      - guest_migrate, node_maintenance - refuse before the first guest stops if Proxmox
        cannot migrate a volume, because of its snapshots, its linked clones or the
        type of the target storage. The error of a failed migration includes its cause.
      - guest_restore - deletes the old replicas of a replaced guest, and schedules
        its jobs. If you have restored a replicated VM before, check ``pvesr status``,
        because its target may still have the data from before the restore.
      - guest_restore - waits for a running replication job to finish. Restoring during
        such a job could make Proxmox delete the container's configuration. If replacing
        a guest fails, the error lists the leftover volumes.
      - install.yml - no longer erases a powered-off machine whose SSH host key is
        in the project's ``files/known_hosts``, or in any other file that ssh uses
        for it. The machine is also skipped if one of these files cannot be read.
      - new.yml - for members of a cluster, it writes the name of that cluster and
        points to ``gather.yml``. It no longer proposes a ZFS pool whose name is taken,
        or a second Ceph cluster.
      - node_maintenance, cluster_gate - the quorum check only counts the QDevice
        if it votes for the remaining nodes.
      - pve_alerts - On Proxmox VE 9.3, the health monitor retries a message that
        ``pve-notify-worker`` cannot deliver, and stops the heartbeat. The monitor
        and ``verify.yml`` check that this service is running.
      - pve_alerts_syslog - an existing log server keeps its framing until the inventory
        sets ``framing``.
      - pve_gather - a new project no longer overrides ``-u`` and ``--private-key``,
        and does not refer to an SSH key in the home directory of the user who generated
        it. In an existing project, remove ``ansible_user`` and ``ansible_ssh_private_key_file``
        from the inventory to get the same result.
      - pve_gather - lists the packages that SDN needs and the address of a QDevice,
        so validation no longer warns that they are missing.
      - pve_gather - nothing is written if the gathered files would hide files of
        an existing inventory, or make it invalid.
      - pve_guest - ``efidisk`` and ``tpmstate`` no longer disable Secure Boot and
        TPM 2.0 in a new ``windows-11`` VM.
      - pve_guest - a new VM that lists a cloud-init drive gets it on the guest's
        ``storage``, with the default address and SSH keys.
      - pve_guest - a new clone with ``disk`` or ``disks`` no longer requires the
        storage ``local-lvm``, unless it adds a volume there.
      - pve_guest - the ``iso`` of a new VM is attached to the slot that ``boot``
        refers to.
      - pve_guest - the ``ostemplate`` of an entry takes precedence over the default
        ``image``.
      - pve_guest - validation explains that a container takes its host name from
        ``name``, instead of reporting an unknown key.
      - pve_sdn - disables Debian's unconfigured ``dnsmasq.service`` if a zone has
        DHCP. That service kept the zone's DHCP server from starting after the second
        SDN change.
      - pve_sdn - removes the NAT rules of a subnet when ``snat`` is turned off, and
        warns about rules that earlier changes left behind.
      - replication_job - removing a job keeps its replica while the node of the guest
        is offline.
      - sdn - applies the configuration again if the last reload of a node failed,
        even if Proxmox VE reports the zones as available.
      - sdn - check mode no longer promises to remove a subnet with assigned IPAM
        addresses, or to change the IPAM of a zone with subnets.
      - upgrade - the QDevice client is restarted after its package is upgraded. Previously,
        the upgrade of a two-node cluster with a QDevice from Proxmox VE 8 to 9 stopped
        before the first reboot.
      - vm - ``boot`` accepts Proxmox's own form, such as ``order=scsi0;ide2``.
      - vm, container - a second cloud-init drive, a missing boot device, a smaller
        disk or a change to ``unprivileged`` is refused before the clone is created.
      - vm, container - a volume whose size was rounded up by its storage no longer
        makes every run fail.
      - vm, container - removing a replicated guest also removes its replicas, or
        lists the replicas that it has to keep. ``replication_job`` warns if the target
        of a new job already has volumes of the guest's VMID.
      - vm, container - the volumes of a new full clone are placed on the storages
        that you specify for them.
      major_changes:
      - 'A run that changes something leaves a record in ``/etc/pve/priv/baremetal-proxmox-history``
        and in the journal: user, controller, commit or AWX job, changes and result.
        ``history.yml`` prints the records, and the report shows the latest runs.
        To get the ``history`` template in AWX, add ``playbooks/history.yml`` to an
        existing project, with an import of ``baremetal.proxmox.history``.'
      - The new ``patch.yml`` playbook generates a patch that brings your inventory
        in line with manual changes to the cluster.
      - '``state: absent`` removes a single item of any resource list, in modules
        and in the inventory. See ``docs/removing.md``.'
      - vm, container, pve_guest - ``rebuild`` replaces a guest with a new one from
        its image or template in one run. The guest keeps its VMID, node, MAC addresses,
        pool, permissions, firewall, HA resource and jobs. Confirm it in ``pve_guest_rebuild``
        or ``allow_rebuild``.
      minor_changes:
      - A warning that applies to more than three guests or other items is shown once,
        with the first few names and the total count.
      - The directory ``~/.ansible/baremetal-proxmox-payloads`` is no longer used,
        and you can delete it.
      - The plan names objects that were deleted from the inventory but still exist,
        and counts the objects that the inventory has never managed. The report lists
        both groups. To track them, runs store a record on the cluster, except in
        check mode. See ``pve_untracked`` and ``pve_inventory_name``.
      - Validation warns if the collection has not been reinstalled after its pin
        in ``collections/requirements.yml`` changed.
      - ceph_pool, ceph_fs - ``remove_storages`` lists additional storage definitions
        that may be removed with a pool or file system.
      - guest_image, pve_guest - The plan reports image files that no longer match
        their entries. An existing, uncompressed image with a ``checksum`` is read
        once to verify it, except in check mode.
      - node_facts - returns ``cluster_name``.
      - node_info - ``missing_nic_names`` lists the names of the NICs that ``missing_nics``
        describes.
      - phases callback - after Ctrl-C, warns that changes may have been made and
        that a step may still be running, and explains what to do next.
      - plan - a disruptive change is shown in full, and a new guest is shown with
        its node, size, storages and addresses.
      - pve_firewall - validation warns if the firewall drops traffic that Ceph, SDN,
        migration or another feature needs, and shows the missing rule. Set ``pve_firewall_feature_rules``
        to have these rules added.
      - pve_guest - ``pve_guest_limit`` limits a plan or a run to the guests that
        you select by name, VMID or tag.
      - pve_guest - validation suggests a VMID for an entry without one.
      - pve_guest, vm, container - ``clone`` accepts the unique name of any template
        in the cluster.
      - pve_guest, vm, container - warn about each setting that has no effect, such
        as an address without a cloud-init drive, SSH keys that a snippet replaces,
        or a different storage for an existing disk. They also warn if two guests
        share an address.
      - upgrade - all nodes download their packages before the first node is drained.
      - vm, container - without ``full``, a clone of a template is a full clone if
        its storage does not support linked clones. Such a clone used to fail.
      - vm, container, guest_migrate - a task that times out while waiting for a storage
        lock is retried, after its leftover volumes are deleted.
      - vm, container, pve_guest - The plan names guests and templates whose source
        in the inventory has changed since their creation.
      release_summary: 'This release is about running a cluster after its first day.
        You can remove single items with ``state: absent``, rebuild a guest

        from its image, and turn manual changes into a patch for the inventory. Concurrent
        runs take turns, and leave a history on the

        cluster. The manual is now arranged by task.


        Read the porting guide in ``docs/porting.md``, and run ``validate.yml`` and
        ``plan.yml`` before ``site.yml``. In particular:


        - Guests are now processed in parallel. To process one guest at a time as
        before, set ``pve_guest_workers: 1``.

        - If you use alerts, the first run updates the health monitor, so an approved
        plan has to be created and approved again.

        - The addresses and SSH keys in ``pve_guests`` now apply to existing ``windows-11``
        and ``appliance`` VMs with a cloud-init drive.

        - If you have restored a replicated VM, check ``pvesr status``. Its replica
        may still have the data from before the restore.

        - If several inventories manage one cluster, give each of them its own ``pve_inventory_name``.

        '
    fragments:
    - absent.yml
    - ceph-storages.yml
    - ceph.yml
    - existing-setups.yml
    - guest-settings.yml
    - guest-storages.yml
    - history.yml
    - many-guests.yml
    - messages.yml
    - missing-nic-names.yml
    - patch.yml
    - plain-debian.yml
    - qdevice-upgrade.yml
    - rebuild.yml
    - replication.yml
    - report-full-percent.yml
    - sdn.yml
    - server-and-disk-health.yml
    - shared-volumes.yml
    - summary.yml
    - two-runs.yml
    modules:
    - description: Gather the runs that have changed a cluster
      name: history_info
      namespace: ''
    - description: Record the end of a run in the history of a cluster
      name: history_record
      namespace: ''
    - description: Prepare a node for SDN, and check that SDN works on it
      name: node_sdn
      namespace: ''
    - description: List how resources differ from their description
      name: resources_info
      namespace: ''
    objects:
      role:
      - description: Show who changed what on a cluster
        name: pve_history
        namespace: null
      - description: Generate a patch that copies manual changes into the inventory
        name: pve_patch
        namespace: null
    plugins:
      lookup:
      - description: Adapt the options of an AWX template to the one that exists
        name: awx_template
        namespace: null
    release_date: '2027-01-03'
  0.6.0:
    changes:
      breaking_changes:
      - A host that has not joined the cluster is left out of the steps for the whole
        cluster, with a warning. A run stops if no member takes part, for example
        with ``--limit``. In your own playbook, a role stops if such a host is the
        first of the play. Join the host with ``site.yml``, or run on a member.
      - A node that was installed anew while the cluster still lists it stops ``plan.yml``,
        ``preflight.yml`` and ``site.yml`` before anything changes. Take it back with
        ``recover.yml``.
      - An inventory that gets a ``pve_inventory_name`` only keeps its record if it
        declares the same objects as in its last run. A second inventory at the same
        path used to take that record over. Add the name in a run without other changes.
      - 'Health checks - ``verify.yml`` and ``accept.yml`` fail for a guest''s missing
        volume, a VM that is paused after an error, a directory storage on a missing
        mount, a node''s changed SSH host key, and a guest with ``running: true``
        that has crashed or failed to start. ``site.yml`` and ``upgrade.yml`` only
        fail if a guest with ``running: true`` is paused or off for such a reason.
        The health monitor sends alerts for the new checks. Follow the message, or
        list its ID in ``pve_verify_known``.'
      - Health checks - ``verify.yml`` fails, and the health monitor alerts, if the
        last garbage collection of a backup server has found that backups lack chunks.
        Verify the datastore, replace the damaged backups, and collect garbage again.
        ``site.yml`` and ``upgrade.yml`` are not affected.
      - If the checkout of the inventory lacks a commit that was applied, the plan
        and the run say so. The plan then offers no removal, and ``overridden`` keeps
        the objects that the checkout lacks, except for firewall rules and SDN objects.
        Update the checkout. To roll back, use ``git revert`` instead of checking
        out an old commit.
      - 'Secret parts of URLs and HTTP headers are masked in ``before`` and ``after``
        of a module''s result. If a task needs the real value, use ``state: gathered``.
        ``gather.yml`` and ``patch.yml`` leave out such values, and a webhook with
        such a URL as a whole. Add them to the inventory yourself, with the secret
        in the vault.'
      - guest_restore, restore.yml - refuse a named guest whose node is offline, instead
        of reporting that it exists. Bring it back with ``recover.yml``, or set ``new_vmid``.
      - node_remove - refuses to recover guests while an address of the node or of
        these guests answers, or while a client has their RBD images open. Turn the
        node off first.
      - node_upgrade - with ``release``, the result ``packages`` also lists the updates
        within the old release. The new result ``versions`` has a separate entry for
        each release.
      - plan.yml - reports a problem for a new ``zfspool`` storage whose dataset is
        missing on a node, and for a new bind mount whose path is missing on ZFS.
        Declare the dataset in ``pve_storage_datasets``, or restrict the storage with
        ``nodes``.
      - pool, user, backup_job, ha_rule, firewall_ipset, hardware_mapping - ``merged``
        no longer removes what somebody else has added to the members of a pool or
        IP set, the groups of a user, the guests of a backup job or HA rule, or the
        nodes of a mapping. To remove all unlisted members, use ``replaced``. A member
        that you delete from a list still leaves if an earlier run has recorded it,
        so run the unchanged inventory once first. With ``api_host``, these lists
        are still set as a whole.
      - pve_firewall - refuses a change after which nodes with nftables could not
        reach each other, or running guests would lose their NAT. Add the rules from
        the message. With nftables and a ``policy_out`` other than ``ACCEPT``, ``pve_firewall_feature_rules``
        now adds the outgoing rules for corosync, SSH and the API. Unless the state
        is ``merged``, validation fails without them.
      - pve_guest - adds the IDs that ``lxc.idmap`` lines need to ``/etc/subuid``
        and ``/etc/subgid`` on every node. The first plan may show this change for
        existing containers.
      - pve_preflight - stops the run before a node joins, instead of after it, if
        ``pve_storage`` would refuse its disks (``storage_device_usable``), or if
        a disk of ``pve_ceph_osds`` holds a purged OSD (``osd_device_empty``). Follow
        the message, which may ask you to allow an import or a wipe.
      - replication_job - keeps the replica of a removed job if the guest's node is
        offline or lacks one of its volumes, or if the job has never succeeded. Delete
        it with ``pvesm free`` when you no longer need it.
      - replication_job - refuses to create or enable a job if its target has a volume
        that the guest's node lacks, because the job may delete the last copy. Rescue
        the guest with ``recover.yml``, or delete that volume.
      - token - removing a token also deletes its ``secret_file``, if the file still
        holds the secret of that token. For a token that an earlier release has created,
        this only happens if the item names the file.
      - upgrade.yml - fixes and downloads the versions on all hosts before it drains
        the first node. A hook before ``upgrade_node`` can therefore no longer add
        updates by changing repositories, holds or pins. Make such changes before
        the run.
      - upgrade.yml - no longer ignores ``pve_plan_approved``, ``pve_plan_file`` and
        ``pve_plan_fail`` as extra variables. It refuses a plan of ``site.yml``. With
        ``--check``, it overwrites ``pve_plan_file``, and ``pve_plan_fail`` fails
        for pending updates. Do not pass it the values that are meant for ``site.yml``.
        These can stay in the inventory.
      - upgrade.yml - stops before the nodes, instead of after them, if a backup server
        or an object gateway answers but cannot get its updates. Fix the repositories
        of that host, or leave it out with ``--limit``.
      - vm - a removal frees the volumes that Proxmox leaves behind, and fails if
        it cannot. Fix the cause, and run the ``pvesm free`` command from the message.
      - vm, container, pve_guest - refuse to create a guest on a storage that has
        volumes with its VMID on any node, because they may be all that is left of
        a guest. Put that guest's configuration back, delete the volumes, or list
        the new guest in ``pve_guest_ignore_volumes`` or ``ignore_volumes``.
      bugfixes:
      - Migrations, drains, ``node_remove`` and the checks of firewalls and SDN find
        the storage of a disk that is written as ``file=STORAGE:VOLUME``.
      - Modules repeat a call that Proxmox answers with ``got no worker upid``, which
        can happen while several tasks run at once.
      - Playbooks no longer take a host that has not joined for the cluster. If such
        a host was listed first, they created users and guests on it, and ``patch.yml``
        emptied the inventory.
      - The history lists a rebuild once instead of three times, and an ad hoc command
        no longer stays ``unfinished``.
      - The plan and ``site.yml`` no longer warn that a node does not exist if the
        same run adds it. The plan has a ``?`` line for the images and snippets that
        this node gets after it has joined.
      - The plan and check mode no longer hang on a guest that HA is moving.
      - "The plan shows a replaced password or snippet as ``(set) \u2192 (secret)``.
        It used to call the old value ``unset``."
      - ceph_mon - resets a failed unit before it creates the monitor, because systemd
        refused to start it again.
      - ceph_osd - activates the volume groups and links ``ceph.conf`` before it starts
        an existing OSD on a new installation.
      - container - a removal that has failed after freeing some volumes can be completed.
      - node_remove - moves a recovered guest to a node that has its shared storages,
        and removes its stale lock. It keeps the quorum of a cluster whose expected
        votes were lowered.
      - pve_guest - accepts bind mounts that are written with ``volume`` or as a string,
        and no longer warns about a container's gateway outside its subnet.
      - pve_patch - finds manual changes to settings that a guest only gets at its
        creation, such as the CPU type or the boot order, and to a memory or disk
        size from ``pve_guest_defaults``. It also finds new objects on a backup server
        of a kind that the inventory does not list. It names the differences that
        it cannot write, and only says "The patch is empty" if there are none.
      - pve_patch - no longer takes values that Proxmox adds itself, such as ``ms-cert``
        of an EFI disk, for manual changes. Removing the last entry of ``networks``
        no longer removes ``net0``, too.
      - 'pve_validate - the error for ``rebuild: true`` shows a time that you can
        copy, and that for lae.proxmox''s ``pve_zfs_create_volumes`` points to ``pve_storage_datasets``.'
      - pve_verify - accepts HA resources that have ``name`` in place of ``sid``.
      - restore.yml - single guests can be restored while a node is off.
      - role - names the privileges that replace ``VM.Monitor``, and proposes no unrelated
        ones.
      - site.yml - a new replication job whose guest has failed over to its target
        is created in the reverse direction.
      - vm - ``before`` and ``after`` keep the ``format`` of a disk that the item
        does not list.
      - vm - after a lock timeout, the settings that Proxmox has left pending are
        applied without a restart.
      - vm, container - a rebuild keeps the ``firewall`` flag of each network interface.
      - vm, container - if ``allow_remove`` or ``allow_rebuild`` names a guest whose
        VMID another guest has taken, the error no longer offers the line that would
        destroy the other guest.
      major_changes:
      - The new playbook ``recover.yml`` recovers from the loss of a node. It brings
        the guests back from their newest copies under their own VMIDs, takes back
        a node with a new boot disk together with its storages and OSDs, or removes
        nodes that never return, even without quorum. See ``docs/recovery.md``.
      - '``pve_task_hooks`` with ``plan: true`` take part in the plan. Each of their
        tasks that would change something is a line with its diff, which the approval,
        ``pve_plan_fail`` and the history include. See ``docs/hooks.md``.'
      - '``upgrade.yml`` can install exactly the versions that you have approved,
        or tried on a test cluster. Save them with ``--check -e pve_plan_file=FILE``,
        and install them with ``-e pve_plan_approved=FILE``. See ``docs/upgrade.md``.'
      - '``verify.yml``, the report and the health monitor check all guests. They
        name a guest that has lost a volume, lacks a storage, bridge or mapping, is
        down with its node, is off although it should run, is paused after an I/O
        error, has a stale lock, or cannot be started or moved by HA. See ``docs/health.md``.'
      - pve_storage - ``pve_storage_datasets`` manages ZFS datasets and their properties,
        and ``pve_storage_iscsi_logins`` logs the nodes in to iSCSI targets with CHAP.
        See ``docs/datasets.md`` and ``docs/iscsi.md``.
      minor_changes:
      - Health checks - find unconfigured packages, nodes with different versions,
        and volumes that no guest owns. They say why a storage is inactive, and ``verify.yml``
        also shows its warnings when it fails.
      - Health checks - warn about a backup server's job or garbage collection that
        has ended with warnings, hangs, or has not started an hour after it was due.
        ``pbs_info`` returns these details in ``health``.
      - If a run refuses an approved plan, it names the values that differ from the
        approved ones.
      - Modules pass on the warnings of Proxmox's tasks.
      - Runs need less CPU time on the controller and the hosts. ``site.yml`` keeps
        compiled code in ``/run/baremetal-proxmox-bytecode`` on each host. ``plan.yml``
        uses it, but does not write it.
      - The output of a run and the history show old and new values, and the members
        that were added to a list or removed from it. ``pve_history_object`` finds
        these members. Secrets, URLs and free text are left out.
      - The output of a run, the plan and the history name objects in Proxmox's terms,
        such as ``Ceph setting`` instead of ``ceph_config``. The watch is now called
        the health monitor everywhere. Variables, plan files and results keep their
        names.
      - awx.yml - adds the workflow ``preview, approve, upgrade`` and the template
        ``recover a node``. To get that template in an existing project, add ``playbooks/recover.yml``
        with an import of ``baremetal.proxmox.recover``.
      - ceph_mon - ``recreate`` creates a monitor anew if it does not start while
        the others have quorum.
      - ceph_osd, node_storage - ``take_back_from`` brings back the OSDs and the local
        storages of a reinstalled node with their data.
      - cluster - ``rejoin`` lets a newly installed machine take the place of the
        offline node with its name.
      - guest_backup, guest_drill, guest_migrate, guest_restore, guest_rollback -
        ``guests`` accepts plain VMIDs, such as ``[110, 120]``. For these, ``guest_migrate``
        has the new option ``node``, and ``guest_rollback`` has ``snapshot``.
      - host_connection - ``host_keys`` replaces a changed SSH host key with one whose
        fingerprint you have checked.
      - node_facts - returns the host that has last used a ZFS pool or a volume group.
      - node_info - ``gather`` accepts ``health``, which adds the data for the new
        health checks.
      - node_upgrade - ``versions`` installs the versions that an earlier call has
        returned. ``unlisted``, ``only`` and ``finish_only`` control which other packages
        change.
      - pool - the plan marks a change that takes a member out of a pool, and names
        the backup jobs and permissions that the member loses.
      - pve_firewall - with nftables, warns about the closed ports of an insecure
        migration, a ``blacklist`` or rules that have no effect, and guests that need
        a restart.
      - pve_gather - ``gather.yml`` reads ZFS datasets into ``pve_storage_datasets``.
      - pve_gather - ``pve_gather_project_from`` takes the URL of the collection,
        and is enough to generate a project with ``new.yml`` or ``gather.yml``. With
        it, ``pve_gather_directory`` defaults to ``rack``.
      - pve_guest - ``pve_guest_exclude_tags`` and ``pve_guest_exclude_pools`` leave
        guests to another tool, such as Terraform. ``gather.yml`` and ``patch.yml``
        leave these guests out, and ``site.yml`` neither changes nor removes them,
        even with ``overridden``. ``inventory_info``, ``resources`` and ``resources_info``
        take ``excluded_guests``. See ``docs/terraform.md``.
      - pve_guest - warns if ``pve_guest_defaults`` gives a new clone or imported
        VM less memory than its source has. It no longer warns that the default ``memory``
        and ``disk`` have no effect on existing ones.
      - pve_guest, vm, container - ``pool`` puts a guest into a resource pool, which
        the same run may create.
      - pve_validate - warns about an entry of ``pve_untracked`` without a known kind.
      - rack - the command ``reinstall`` gives a machine a new boot disk.
      - storage - warns that new mount options only take effect when the nodes mount
        the storage again.
      - upgrade.yml - ``pve_upgrade_remove_kernels`` removes old kernels from nodes
        and backup servers.
      - vm, container - warn if a guest that is to be changed is locked.
      release_summary: 'This release is about losing a node, and about noticing a
        broken guest before you need it. One playbook recovers from the loss

        of a node, and the health checks look at every guest. You can now approve
        the versions of an upgrade and the tasks of your own

        hooks, and manage ZFS datasets and iSCSI logins.


        Read Breaking Changes or ``docs/porting.md``, and run ``validate.yml`` and
        ``plan.yml`` before ``site.yml``. In particular:


        - Earlier releases could show secrets in URLs and HTTP headers. Check your
        logs, plan files and gathered inventories.

        - With ``merged``, pools, a user''s groups, IP sets and similar lists now
        keep the members that somebody else has added.

        - ``verify.yml`` and the alerts may report problems that your guests and backups
        already have.

        - If you use alerts, the first run updates the health monitor, so an approved
        plan has to be created and approved again.

        '
      security_fixes:
      - Errors, plans, diffs and the results of modules mask the login and the query
        of every URL, the path of a webhook's URL, and the values of HTTP headers.
        **If earlier logs or plan files contain such secrets, replace the secrets.**
      - '``gather.yml`` and ``patch.yml`` no longer write URLs and headers that may
        contain a secret. **Check inventories that an earlier release has gathered
        or patched** for the tokens of webhooks and the passwords of mirrors.'
    fragments:
    - breaking-changes.yml
    - fixes.yml
    - minor-changes.yml
    - release-summary.yml
    modules:
    - description: Restore the quorum of Ceph's monitors after most of them are lost
        for good
      name: ceph_quorum
      namespace: ''
    - description: Manage ZFS datasets and their properties
      name: node_datasets
      namespace: ''
    - description: Grant the ID ranges that containers map
      name: node_id_ranges
      namespace: ''
    - description: Manage iSCSI logins with CHAP
      name: node_iscsi
      namespace: ''
    - description: Bring back the guests of lost nodes
      name: node_recover
      namespace: ''
    - description: Remove old Proxmox kernels
      name: old_kernels
      namespace: ''
    objects:
      role:
      - description: Recover from the loss of a node
        name: pve_recover
        namespace: null
    plugins:
      callback:
      - description: Pass the results of hooks to the plan and the history
        name: hooks
        namespace: null
    release_date: '2027-01-04'
  0.7.0:
    changes:
      breaking_changes:
      - A recovery only restores a guest that ``pve_recover_guests`` lists if its
        backup may not fit, if a newer backup may exist, or if its disks may have
        changed places. The same applies to the start of a guest whose snippet is
        missing.
      - A run fails if a removal is held back because its checkout is behind. ``pve_plan_fail``
        fails if the preview of a hook ends early.
      - Migrations and drains refuse a node that lacks the bridge or the hook script
        of a running guest, which could not start there.
      - Migrations, drains, reboots, starts and changes to HA are refused if a guest
        could move to a node whose recovery has not ended, because that would overwrite
        its newer volumes.
      - The removal of a node and ``shutdown.yml`` stop if a node that was off comes
        back during the run.
      - The validation refuses a user property of a dataset whose spelling YAML changes,
        such as ``0x1F``. Another value was stored.
      - Two changes of 0.6.0 broke earlier inventories, and are undone. Groups of
        a user and members of an IP set that the inventory does not list are removed,
        and ``upgrade.yml`` ignores ``pve_plan_fail``.
      - '``recover.yml`` and ``node_recover`` fail if a guest stays down for a reason
        that may pass, if old volumes cannot be set aside, or if their node loses
        its quorum. ``recover.yml`` also fails if the named nodes need nothing while
        another one is offline. These runs reported a success that they had not achieved.'
      - '``recover.yml`` and ``verify.yml`` fail if a guest runs on a node that does
        not have its configuration.'
      - '``upgrade.yml`` refuses a kernel that the installed headers cannot follow
        on a host with DKMS. Reboots are refused while ``networking.service`` is disabled,
        because the host would come back without its network.'
      bugfixes:
      - '**Data loss.** After a failed restore, the clean-up could delete a guest''s
        surviving disk if its storage was inactive for a moment. A recovery also names
        a shared volume that is missing, instead of silently restoring it.'
      - '**Data loss.** Migrations, drains and ``upgrade.yml`` ran the replication
        jobs that a recovery had paused, and overwrote the newer volumes on the returned
        node. They now refuse that node until ``recover.yml`` has run again, and so
        do reboots, starts and settings that could make HA move a guest there.'
      - A node or backup server that was installed on Debian lost its network at the
        first boot after ``apt purge '~c'``. ``site.yml`` now purges ifupdown and
        enables ``networking.service``, also on existing hosts. Run it once. While
        the service is disabled, the health check ``networking`` warns, and reboots
        are refused.
      - A node without the guests' bridge no longer gets new guests while another
        node is suitable. Migrations and drains refuse it for running guests, as well
        as a node without the guest's hook script.
      - A recovery exchanged the disks of a guest whose volumes Proxmox VE had renumbered
        since its backup. If two storages named the same ZFS dataset, it renamed the
        restored volume.
      - A replication job that is new, or that was disabled, no longer overwrites
        the volumes that an unfinished recovery keeps on its target. It is postponed
        until ``recover.yml`` has set them aside.
      - 'A task with ``ignore_errors: "{{ ansible_check_mode }}"`` no longer drops
        the preview of all hooks. A preview that ends early makes ``pve_plan_fail``
        fail.'
      - A virtual rack or a rehearsal refuses ``RACK_PROXMOX_REPOSITORY`` if its machines
        come with the stand-in installed, instead of ignoring the official packages.
        It also refuses the variable for containers with Ceph, in which Proxmox cannot
        create OSDs.
      - After ``package_facts`` or ``getent``, the plan and the history no longer
        take words such as ``Debian`` or ``root`` for secrets.
      - After a failed run, ``recover.yml`` no longer keeps failing on an HA guest
        that stays down in the state ``error``.
      - All playbooks read and configure the cluster on a member with quorum, and
        name a node that is cut off instead of calling the other nodes offline. If
        ``site.yml`` cannot reconnect such a node, it postpones the node's changes
        and applies the rest.
      - An error no longer says "Nothing was changed" if the run had changed something
        before.
      - An iSCSI session only counts as a login in the state ``LOGGED_IN``. The login
        service keeps trying until then. The next ``site.yml`` updates its program.
      - 'An item of ``pve_ha_guests`` without ``state`` no longer starts a guest that
        has ``running: false``. If ``state`` contradicts ``running``, the validation
        warns, and runs no longer switch the guest back and forth. ``state`` wins,
        as before.'
      - If a rebuild took over the lock of a killed run, the changes that the task
        had made before were missing from its result.
      - If a recovered guest fails to start, ``recover.yml`` still says which copy
        it has, and what could not be saved.
      - Migrations and drains warn if a replicated guest goes to a full storage, or
        if those of its disks that have no replica there may not fit.
      - Restores and ``recover.yml`` count the space on thin storage for all guests
        of a run together. In a recovery, a guest whose backup may not fit stays down
        until ``pve_recover_guests`` lists it. ``guest_migrate`` warns if local disks
        may not fit.
      - Restores, drills and recoveries report it as a change if they start a guest,
        or resume its replication, after an interrupted restore.
      - The end of a maintenance also ends HA's maintenance mode if the last HA resource
        was removed meanwhile. If a lock keeps a guest from starting, the error says
        how to remove it.
      - The end of a maintenance warns if the returning guests may not fit on the
        node's storages together, or if the node lacks something that an HA guest
        needs.
      - The error about an MTU that is too large names all layers that need it, and
        no longer claims that a VLAN without ``mtu`` has 1500.
      - The examples no longer migrate over corosync's preferred link, put Ceph on
        it, or use plain LDAP. If you have copied one, follow the new warnings.
      - The health checks list a guest as down until a recovery has started it, also
        after a failed restore.
      - The health checks no longer report a flattened clone or an iSCSI LUN with
        another number as a lost volume, the snapshot files of a volume chain as unowned,
        or the snapshot lock of a container during a backup job as stale.
      - The plan counts the containers of the same run when it chooses nodes for new
        VMs, as the run does.
      - The plan names a guest that a killed backup has left locked, or that cannot
        start or get other HA settings because it is in the HA state ``error``. The
        run refuses these changes before it makes those of other guests.
      - The plan no longer offers the removal of a colleague's guest after a forced
        push of the colleague's branch, or after a later commit if the guest was applied
        from uncommitted changes.
      - The plan warns if a guest is to start on a node that lacks its bridge, mapping,
        snippet or local volume, as after a move by HA.
      - The preview of a recovery names backup storages that are disabled or limited
        to the lost node, and a ``next-id`` option that forbids a restore. It no longer
        promises to rescue an HA guest without any copy.
      - The properties of datasets take all forms of booleans, and choices in any
        case. Validation warns of a small size without a unit, and asks for quotes
        around a user property whose spelling YAML changes.
      - The record of a recovery is removed with the last hold of a guest, even if
        its node was released in an earlier run.
      - The record of a recovery no longer waits for a replication job if HA holds
        nothing back, or for a node that is the last member.
      - The removal of a node takes the address of its monitor out of ``mon_host``,
        also if the monitor has left Ceph's map before. Its preview names the pools
        that stay degraded, and a refusal names the blocked pools with the command
        for each.
      - The stand-in neither starts a guest on a node where its storage is not enabled,
        nor replicates to such a node.
      - The stand-in's ``pve-ha-lrm`` no longer dies now and then after a join or
        a boot.
      - The time to validate datasets grows with their number, instead of with its
        square.
      - The validation no longer crashes on an invalid item of ``pve_ha_guests``,
        or on a ``vlan_raw_device`` that is no text.
      - The warning about a tagged management VLAN and the installer is printed once
        for all hosts.
      - The warning about slow LACP also finds the bond of an Open vSwitch port that
        only its bridge lists.
      - Without an approved plan, a backup server or object gateway that cannot get
        its updates no longer keeps the nodes from theirs. ``upgrade.yml`` fails on
        that host's turn.
      - Without an approved plan, a node looks for updates again after a hook before
        ``upgrade_node``, so the hook can release a hold. With a plan, the run warns
        about the updates that it does not install.
      - '``node_datasets`` no longer destroys or moves a dataset that holds the EFI,
        TPM or memory state of a VM under a path of the host.'
      - '``plan.yml`` names a new replication job that Proxmox would refuse, because
        its guest has no local volume or is created on the target. It also names a
        new volume on a storage that is disabled, or not available on the guest''s
        node.'
      - '``plan.yml`` really ran a task that has ``check_mode: false`` and relies
        on ``ansible_check_mode`` to do no harm. Such a task now gets a ``?`` line.
        If the preview does change a host, the history records it, and a refusal no
        longer denies it.'
      - '``recover.yml`` and ``node_remove`` wait for the stale RBD watchers of a
        dead node. In a recovery, a watcher on another node only holds back its own
        guest.'
      - '``recover.yml`` brings the storages and guests of a reinstalled node back
        as soon as Ceph''s data is available, and says that Ceph is still recovering.
        If that recovery is unfinished, ``site.yml`` says that a refused disk holds
        the node''s data.'
      - '``recover.yml`` drops a pending disk or ISO image that the guest''s new node
        does not have. The guest did not start with it.'
      - '``recover.yml`` fails at its end if a guest stays down for a reason that
        may pass, or if old volumes cannot be set aside. It shows the line of each
        guest first, and names the guests that stay down and the offline nodes that
        it was not asked about.'
      - '``recover.yml`` fails if the node on which it works loses its quorum. It
        could succeed without having ended the recovery.'
      - '``recover.yml`` fails while a returned node runs guests without their configurations.
        It only calls a node off if its BMC does, and never advises turning off a
        node that has quorum.'
      - '``recover.yml`` prefers a node that has the guest''s hook script and cloud-init
        snippets. Otherwise, its preview names them, and the guest only starts if
        ``pve_recover_guests`` lists it.'
      - '``recover.yml`` reports the removal of a stale lock as a change. A guest
        of which no copy has survived no longer keeps the record of the loss open.'
      - '``recover.yml`` rescues a stopped HA guest from a node that has died in maintenance,
        keeps HA from returning guests too early after a shutdown, and works when
        only some of the named nodes are back. It deletes old cloud-init drives that
        would block a migration.'
      - '``recover.yml`` says so if it has to run again for a node, because one of
        its guests waits for the recovery of another node.'
      - '``recover.yml`` takes a node back into a cluster with a QDevice, which votes
        for the node afterwards. ``site.yml`` sets the QDevice up again if any node
        is not registered with it.'
      - '``recover.yml`` with ``pve_recover_remove``, and ``node_remove``, no longer
        remove a node that has come back during the run. The recovery removed it together
        with the guests that ran there.'
      - '``restore.yml``: after a restore had failed, another host could repeat it
        in the same run. The guest''s replication jobs then stayed disabled.'
      - '``shutdown.yml`` stops if a node that was off comes back during the run.
        It succeeded, although that node stayed on with its guests.'
      - '``upgrade.yml`` gives installed kernel headers the version of their kernel,
        also if the approved plan does not list them. If a hold, a pin or the repository
        keeps them back, and the host has DKMS, it stops before the first drain.'
      - '``upgrade.yml`` never overwrites a plan of ``site.yml``, and ignores such
        a plan in ``pve_plan_approved``. It also ignores ``pve_plan_fail`` again.
        To make ``upgrade.yml --check`` fail if there are updates, set ``pve_upgrade_plan_fail``.'
      - ceph_osd - the plan and the run show a new device class once, together with
        the old one.
      - cluster_qdevice - only warns of an offline node in check mode.
      - cluster_qdevice - starts ``corosync-qdevice`` on all nodes if ``pvecm qdevice
        setup`` tries that too early and fails.
      - guest_migrate, node_remove - a running node with the status ``unknown`` is
        no longer called offline.
      - node_maintenance - names a stopped or failed ``pve-ha-lrm``, and a cluster
        without an HA manager, instead of waiting for them.
      - node_remove - ``recover`` takes the newest replica instead of the one on the
        module's node, and prefers a node that has the guest's bridges.
      - pve_preflight - an empty LVM physical volume on a new node no longer counts
        as the leftover of an interrupted run.
      - pve_preflight - refuses an OSD disk that ``ceph_osd`` would not wipe despite
        ``wipe``, before its node joins.
      - pve_validate - a variable of the nodes on a backup server gets the advice
        to rename it, not to move it to the nodes.
      minor_changes:
      - Design warnings of the validation have IDs, and ``pve_validate_known`` accepts
        each with a reason. ``docs/design.md`` lists them.
      - Guests start in the same groups after a shutdown, a restore, a drain and a
        recovery. Those with the same ``order`` start together, and the next group
        waits for their longest ``up`` delay.
      - Hooks have facts. Runs without hooks gather none.
      - In a clone, ``make official`` installs three QEMU machines from Proxmox's
        ISO image, deploys a cluster with Ceph, a VM and HA from the default repositories,
        and tests it. It has not run with the official ISO yet. See ``docs/official.md``.
      - Migrations, drains and the warnings for HA name a node with another CPU model,
        if a VM runs with the CPU type ``host`` or ``max``.
      - Modules that are only parts of the playbooks are marked as internal in their
        documentation, and left out of the README. They keep working.
      - New guests, migrations, drains, restores, the recovery and the warnings for
        HA make the same checks of a node. They prefer a node that has the guest's
        storages, bridges, VLANs, hardware mappings, snippets and memory, and name
        what is missing. See ``docs/placement.md``.
      - One interface of ``node_network``, ``pve_network_interfaces`` or ``pbs_server_interfaces``
        can be removed with the state ``absent``.
      - The example ``techops`` is a complete production rack, with VLANs, a backup
        server and LDAP. ``docs/production-rack.md`` shows its cabling and switch
        settings. Its EVPN zones and GPUs are now examples in the READMEs of ``pve_sdn``
        and ``pve_mapping``.
      - The health check ``corosync-timeout`` warns if a large cluster needs a lower
        ``token_coefficient``.
      - The health checks ``low-memory`` and ``oom`` warn about lasting memory pressure
        and about the kernel's recent kills.
      - The health checks warn of a missing replica (``replica``), a disabled or overdue
        replication job (``stale-replica``), a full root volume of a container (``root-volume``),
        and a missing hook script or cloud-init snippet (``snippet``). Run ``site.yml``
        to update the health monitor.
      - The manual lists the supported releases, and compares the collection with
        three other tools.
      - The module ``node_info`` has the new group ``private_paths``.
      - The plan marks the removal of a user from a group, and of a member from an
        IP set, with ``!``.
      - The validation proposes ``pve_datacenter_node_dns`` for ``pve_host_dns``,
        and ``pve_power_bmc`` for a BMC without disks to install on.
      - The validation warns about LDAP and Active Directory realms without verified
        TLS, and about one subscription key on several hosts.
      - The validation warns about a host with another MTU than the rest of its subnet,
        about jumbo frames on a bond without ``mtu``, and about a VLAN interface that
        takes a VLAN away from the guests of a bridge.
      - The validation warns if migrations do not use the network with the purpose
        ``migration``. The manual explains each purpose.
      - With HA, the validation warns if all links of corosync use one bond, or if
        the preferred link shares a network, bond or NIC with Ceph or migrations.
        Nodes with a single NIC get one warning.
      - With ``PG_DEGRADED`` in ``pve_ceph_health_accept``, a pool with more copies
        than hosts is a warning instead of an error, so ``site.yml`` works while a
        lost node awaits its replacement. The removal of a node prints this edit,
        and validates the result of its edits.
      - '``node_recover`` returns ``down`` for each guest, ``unnamed`` with the offline
        nodes that no recovery has named, and ``unfinished`` if it fails at its end.
        ``node_info`` has the new group ``strays``.'
      - '``pve_superseded_commits`` tells a run that its checkout replaces applied
        commits, such as those of an abandoned branch.'
      - '``recover.yml`` offers to start a VM without its EFI or TPM state if its
        backup does not fit.'
      - '``upgrade.yml`` has its own variables ``pve_upgrade_plan_file``, ``pve_upgrade_plan_approved``
        and ``pve_upgrade_plan_fail``. ``pve_plan_file`` and ``pve_plan_approved``
        still save and approve its plans.'
      - '``verify.yml`` and the health monitor report a guest that runs on a node
        without its configuration, as after a partition (``stray``). It fails ``verify.yml``.
        ``site.yml`` and ``upgrade.yml`` only warn.'
      - ceph_config, pve_ceph - sets Ceph's three full ratios in the OSD map.
      - ceph_health - ``until=available`` only waits until Ceph serves its data, and
        warns of the other health checks.
      - ceph_osd, pve_ceph - ``wipe_fsids`` gives up the disks of an old Ceph cluster,
        also its DB and WAL devices.
      - packages - ``networking`` purges the remains of ifupdown, and enables ``networking.service``.
      - pbs_disk, pbs_server - a ZFS pool takes a ``special`` device.
      - pbs_server - ``pbs_server_datasets`` manages ZFS datasets on a backup server,
        before its datastores.
      - pbs_server - a new server whose Debian kernel has no ZFS is refused before
        the installation, not after it.
      - pve_validate - warns about a synced copy that nothing prunes, and about one
        whose retention ``remove_vanished`` defeats.
      - pve_validate, pve_ceph - warn about a pool whose device class is on too few
        hosts, and about too many placement groups.
      release_summary: "This release is about features that work together. A simulation
        now plays years of edits, failures and recoveries against the\nplaybooks,
        and most fixes come from it. Some of them prevent the loss of data after a
        node has failed.\n\nRead Breaking Changes or ``docs/porting.md``, and run
        ``validate.yml`` and ``plan.yml`` before ``site.yml``. In particular:\n\n-
        If the recovery of a node has not ended, update before you migrate guests
        or upgrade. Release 0.6.0 could overwrite the newer\n  volumes on that node.\n-
        The preview of a hook could show the content of private files. Check your
        logs and plan files.\n- A user's groups and the members of an IP set are again
        exactly what the inventory lists.\n"
      security_fixes:
      - After a squash merge or a rebase, a current checkout removes members and objects
        again. A removal that is held back because the checkout is behind is a line
        of the plan, fails the run, and names the command that ends this state.
      - An approval now covers all values of a hook's task that are no secrets, and
        the plan shows its public SSH keys. A task with a secret or a private file
        needs a plan of this release.
      - The ``groups`` of a user and the ``members`` of an IP set are again exactly
        what the inventory or the task lists, also with ``merged`` and in a direct
        call of ``user`` or ``firewall_ipset``. Release 0.6.0 kept a right that was
        granted by hand, and did not count it as drift. If you manage such a list
        by hand, leave its key out.
      - The preview no longer evaluates lookups in texts that come from a host, such
        as the registered result of a task.
      - The preview of a hook printed the content of private files, and wrote it into
        the plan file. It now hides every file that other users of the host may not
        read, values that were read from one, and names that end in ``_pass`` or ``_pw``.
        If a plan of 0.6.0 showed such a secret, replace it.
    fragments:
    - access-and-updates.yml
    - backup-server-pools.yml
    - ceph-first-weeks.yml
    - cluster-recovery.yml
    - design-warnings.yml
    - guest-health.yml
    - guest-placement.yml
    - hook-preview.yml
    - manual.yml
    - memory-health.yml
    - network-at-boot.yml
    - network-design.yml
    - official-iso.yml
    - plans-and-power.yml
    - production-rack.yml
    - recovery-data.yml
    - release.yml
    - simulation.yml
    - standin-ha.yml
    release_date: '2027-01-06'
