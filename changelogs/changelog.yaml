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
