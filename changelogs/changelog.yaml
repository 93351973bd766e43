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
