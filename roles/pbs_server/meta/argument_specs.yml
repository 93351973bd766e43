---
argument_specs:
  main:
    short_description: Install and configure Proxmox Backup Server
    description:
      - Turns a bare Debian host into a Proxmox Backup Server, or adds one to a Proxmox VE node.
      - The role only manages the lists that you set.
    options:
      pbs_server_name:
        type: str
        description: Host name. Defaults to the inventory name up to the first dot.
      pbs_server_domain:
        type: str
        description: Domain for the FQDN in C(/etc/hosts). Defaults to the inventory name after the first dot.
      pbs_server_address:
        type: str
        description: >-
          IP address that the host name resolves to and that clusters connect to. The address must already be configured on
          the host. Defaults to C(ansible_host).
      pbs_server_repository:
        type: str
        choices: [no-subscription, enterprise, test, none]
        description: >-
          Package repository to enable. Other Proxmox Backup Server repositories are disabled. V(none) leaves the APT sources
          alone. If it is not set, a server keeps a working enterprise repository, and gets that with
          C(pbs_server_subscription_key). Others get V(no-subscription).
      pbs_server_repository_url:
        type: str
        description: Repository URL of a mirror. Defaults to the official repository.
      pbs_server_keyring_url:
        type: str
        description: Keyring URL of a mirror that signs with its own key. Defaults to the official keyring.
      pbs_server_keyring_checksum:
        type: str
        description: >-
          SHA-256 or SHA-512 checksum of the keyring, such as C(sha256:DIGEST). Required for any keyring other than the
          official one.
      pbs_server_packages:
        type: list
        elements: str
        description: Additional Debian packages to install. Defaults to C(chrony) on a new server, none on an existing one.
      pbs_server_iso:
        type: path
        version_added: 0.3.0
        description: >-
          For C(playbooks/install.yml): ISO image of Proxmox Backup Server on the controller.
      pbs_server_media:
        type: str
        no_log: true
        version_added: 0.3.0
        description: URL of the prepared image, for a BMC that cannot fetch it from the controller. See C(pve_install_media).
      pbs_server_subscription_key:
        type: str
        no_log: true
        version_added: 0.3.0
        description: Subscription key of the server.
      pbs_server_interfaces:
        type: list
        elements: dict
        default: []
        version_added: 0.3.0
        description: >-
          Network interfaces, in the same format as C(pve_network_interfaces). A change that cuts the server off is rolled back.
      pbs_server_network_state:
        type: str
        choices: [merged, overridden]
        default: merged
        version_added: 0.3.0
        description: V(overridden) also removes the interfaces that are not listed.
      pbs_server_timezone:  # generated
        type: str
        description: Time zone, such as V(Europe/Vienna) or V(UTC).
        version_added: 0.3.0
      pbs_server_ntp_servers:  # generated
        type: list
        elements: str
        description: Time servers for chrony, as addresses or host names. Options of chrony can follow (V(ntp.example.org
          iburst nts)), and C(pool) can precede. They replace the servers and pools in C(/etc/chrony/chrony.conf). An empty
          list changes nothing.
        version_added: 0.3.0
      pbs_server_kernel:  # generated
        type: str
        version_added: 0.3.0
        description: The kernel to boot, such as V(6.17.13-2-pve), even if there are newer ones. V(latest) removes the pin.
      pbs_server_cmdline:  # generated
        type: list
        elements: str
        description: Kernel parameters to set, such as V(intel_iommu=on). Other parameters are kept. They replace all parameters
          of the same name, so that V(iommu=pt) replaces C(iommu=soft). List all values of a parameter that occurs several
          times, such as C(console).
        version_added: 0.3.0
      pbs_server_cmdline_absent:  # generated
        type: list
        elements: str
        description: Kernel parameters to remove, with or without a value.
        version_added: 0.3.0
      pbs_server_sysctl:  # generated
        type: dict
        description: Kernel settings by name. They override all other files.
        version_added: 0.3.0
      pbs_server_zfs_arc_max:  # generated
        type: str
        description: Maximum size of the ZFS cache in bytes, or with a unit as in V(8G). V(0) is the default of ZFS, which
          ignores a maximum that is not above the minimum.
        version_added: 0.3.0
      pbs_server_reboot:
        type: bool
        default: false
        version_added: 0.3.0
        description: Reboot the server if a setting requires it, as soon as no backup or job is running.
      pbs_server_certificate_pem:  # generated
        type: str
        description: Certificate of the host in PEM format, followed by its chain.
        version_added: 0.3.0
      pbs_server_certificate_key:  # generated
        type: str
        no_log: true
        description: Private key in PEM format, without a passphrase.
        version_added: 0.3.0
      pbs_server_certificate_domains:
        type: list
        elements: dict
        version_added: 0.3.0
        description: >-
          Domains to order a certificate for, at most five. An empty list removes all domains from the server's options.
        options:
          domain:
            type: str
            required: true
            description: Domain name.
          plugin:
            type: str
            description: ACME plugin that handles the challenge. Defaults to C(standalone), which answers on port 80.
          alias:
            type: str
            description: Alias domain for the DNS challenge.
      pbs_server_certificate_account:
        type: str
        default: default
        version_added: 0.3.0
        description: ACME account of the server.
      pbs_server_certificate_min_days:  # generated
        type: int
        default: 30
        description: Number of days before expiry at which an ACME certificate is renewed. For your own certificate, there
          is a warning instead.
        version_added: 0.3.0
      pbs_server_certificate_absent:
        type: bool
        default: false
        version_added: 0.3.0
        description: Replace a custom certificate with a self-signed one.
      pbs_server_upgrade:
        type: bool
        default: true
        description: Upgrade Debian before installing Proxmox Backup Server. This option never applies to Proxmox VE nodes.
      pbs_server_upgrade_to:
        type: int
        choices: [4]
        description: >-
          For C(playbooks/upgrade.yml): upgrade Proxmox Backup Server 3 to this release. By default, servers stay within their
          release.
      pbs_server_upgrade_accept:  # generated
        type: list
        elements: str
        default: []
        description: Findings of Proxmox's check (C(pve8to9) or C(pbs3to4)) that do not matter. Each entry is a part of
          their text, such as V(VM.Monitor). Besides failures, those warnings stop the upgrade after which the machine may
          not boot, or a guest may not start or have no network.
      pbs_server_recover:
        type: str
        version_added: 0.3.0
        description: >-
          For C(playbooks/backup_server_recovery.yml): inventory name of the backup server to recover.
      pbs_server_recover_datastores:
        type: list
        elements: str
        version_added: 0.3.0
        description: The datastores to recover. Defaults to all datastores that a sync job copies.
      pbs_server_recover_owners:
        type: list
        elements: dict
        version_added: 0.3.0
        description: >-
          Owners of recovered backups, other than the tokens of C(pve_backup_storages) and C(pve_backup_files).
        options:
          store:
            type: str
            required: true
            description: Datastore on the recovered server.
          ns:
            type: str
            description: Namespace, excluding nested namespaces. Defaults to the root namespace.
          group:
            type: str
            description: A single group, such as C(vm/100). Defaults to all groups of the namespace.
          owner:
            type: str
            required: true
            description: User or API token, such as one of O(pbs_server_tokens).
      pbs_server_disks:
        type: list
        elements: dict
        default: []
        description: >-
          Disks to mount below C(/mnt/datastore). An empty disk is formatted, and a disk with a datastore is reused. Any other
          disk is refused, never wiped. See the M(baremetal.proxmox.pbs_disk) module.
        options:
          name:
            type: str
            required: true
            description: Name of the directory below /mnt/datastore, and of the ZFS pool.
          devices:
            type: list
            elements: str
            required: true
            description: Disks by their /dev/disk/by-id names. Only ZFS supports more than one disk.
          filesystem:
            type: str
            choices: [ext4, xfs, zfs]
            default: ext4
            description: File system type.
          raidlevel:
            type: str
            choices: [single, mirror, raid10, raidz, raidz2, raidz3]
            description: ZFS RAID level. Defaults to V(single).
          special:
            type: list
            elements: str
            description: Disks for the metadata of a ZFS pool. They must be as redundant as the data vdevs, and cannot be removed.
          replace_healthy:
            type: bool
            default: false
            description: Whether to also replace disks of a ZFS pool that have not failed.
      pbs_server_datasets:
        version_added: 0.7.0
        type: list
        elements: dict
        default: []
        description: >-
          ZFS datasets of this server, which are set up before its datastores. Datasets and properties that are not listed stay
          as they are.
        options:
          name:
            type: str
            required: true
            description: Full name, such as V(tank/store). Missing parents are created.
          properties:
            type: dict
            description: Native and user properties with the values of C(zfs set). V(null) makes the dataset inherit a property.
          state:
            type: str
            choices: [present, absent]
            default: present
            description: V(absent) destroys the dataset and its snapshots, if O(pbs_server_datasets_remove) lists it.
      pbs_server_datasets_remove:  # generated
        type: list
        elements: str
        default: []
        description: Absent datasets of C(pbs_server_datasets) that may be destroyed with their data and snapshots. One
          that is in use, such as by a datastore, is refused.
        version_added: 0.7.0
      pbs_server_mounts:
        type: list
        elements: dict
        default: []
        description: File systems to mount for datastores, such as NFS exports.
        options:
          path:
            type: str
            required: true
            description: Mount point.
          src:
            type: str
            required: true
            description: >-
              Source, such as 192.0.2.5:/export/backup. The exported directory must belong to the C(backup) user (UID 34).
          fstype:
            type: str
            default: nfs
            description: File system type.
          opts:
            type: str
            default: defaults,_netdev
            description: Mount options.
      pbs_server_state:
        type: str
        choices: [merged, replaced, overridden]
        default: merged
        description: >-
          How the lists are applied. V(merged) adds and updates items. V(replaced) also resets omitted options to their
          defaults, and V(overridden) also removes unlisted items.
      pbs_server_datastores_remove:
        type: list
        elements: str
        default: []
        description: Datastores that C(state=absent) or V(overridden) may remove. Their backups stay on disk.
      pbs_server_encryption_keys_remove:
        type: list
        elements: str
        default: []
        no_log: false
        version_added: 0.3.0
        description: >-
          Encryption keys that C(state=absent) or V(overridden) may remove. Backups that were encrypted with a removed key
          cannot be read without it.
      pbs_server_acme_accounts_remove:
        type: list
        elements: str
        default: []
        version_added: 0.3.0
        description: ACME accounts that C(state=absent) or V(overridden) may deactivate. This cannot be undone.
      pbs_server_s3_endpoints:
        type: list
        elements: dict
        description: S3 endpoints, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_s3_endpoint)
          module.
      pbs_server_datastores:
        type: list
        elements: dict
        description: Datastores, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_datastore) module.
      pbs_server_namespaces:
        type: list
        elements: dict
        description: Namespaces, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_namespace) module.
      pbs_server_prune_jobs:
        type: list
        elements: dict
        description: Prune jobs, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_prune_job) module.
      pbs_server_verify_jobs:
        type: list
        elements: dict
        description: Verification jobs, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_verify_job)
          module.
      pbs_server_remotes:
        type: list
        elements: dict
        description: Remotes, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_remote) module.
      pbs_server_sync_jobs:
        type: list
        elements: dict
        description: Sync jobs, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_sync_job) module.
      pbs_server_traffic_controls:
        type: list
        elements: dict
        description: Traffic control rules, in the same format as the C(config) option of
          the M(baremetal.proxmox.pbs_traffic_control) module.
      pbs_server_users:
        type: list
        elements: dict
        description: Users, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_user) module.
      pbs_server_tokens:
        type: list
        elements: dict
        no_log: false
        description: API tokens, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_token) module.
      pbs_server_acls:
        type: list
        elements: dict
        description: ACL entries, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_acl) module.
      pbs_server_notification_targets:
        type: list
        elements: dict
        description: Notification targets, in the same format as the C(config) option of
          the M(baremetal.proxmox.pbs_notification_target) module.
      pbs_server_acme_accounts:
        type: list
        elements: dict
        description: ACME accounts, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_acme_account)
          module.
      pbs_server_acme_plugins:
        type: list
        elements: dict
        description: ACME plugins, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_acme_plugin)
          module.
      pbs_server_dns:
        type: dict
        description: DNS resolvers, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_dns) module.
      pbs_server_encryption_keys:
        type: list
        elements: dict
        description: Encryption keys of sync jobs, in the same format as the C(config) option of
          the M(baremetal.proxmox.pbs_encryption_key) module.
      pbs_server_metric_servers:
        type: list
        elements: dict
        description: Metric servers, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_metric_server)
          module.
      pbs_server_options:
        type: dict
        description: Node options, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_node_options)
          module.
      pbs_server_notification_matchers:
        type: list
        elements: dict
        description: Notification matchers, in the same format as the C(config) option of
          the M(baremetal.proxmox.pbs_notification_matcher) module.
      pbs_server_realms:
        type: list
        elements: dict
        description: Authentication realms, in the same format as the C(config) option of the M(baremetal.proxmox.pbs_realm)
          module.
