---
argument_specs:
  main:
    short_description: Back up a cluster to Proxmox Backup Server
    description:
      - Creates a user and an API token on each backup server, adds the datastores as storages to the cluster, and schedules
        backup jobs.
    options:
      pve_backup_storages:
        type: list
        elements: dict
        default: []
        description: Datastores to add as storages.
        options:
          storage:
            type: str
            required: true
            description: Storage ID in the cluster.
          host:
            type: str
            required: true
            description: >-
              Inventory name of the backup server. The role also connects to this host, to create the user, the token and the
              namespace.
          datastore:
            type: str
            required: true
            description: Datastore on the backup server.
          namespace:
            type: str
            description: Namespace in the datastore, such as C(site/rack). Created if missing. Defaults to the root namespace.
          server:
            type: str
            description: >-
              Address or name under which the nodes reach the backup server. Defaults to C(pbs_server_address) or
              C(ansible_host) of the backup server. With an ACME certificate and without C(pin=true), it defaults to a domain of
              the certificate.
          port:
            type: int
            description: Port of the backup server. Defaults to 8007.
          user:
            type: str
            description: User on the backup server. Defaults to C(pve_backup_user).
          token:
            type: str
            no_log: false
            description: Name of the API token. Defaults to the storage ID.
          pin:
            type: bool
            description: >-
              Trust the server certificate by its fingerprint, instead of a CA that the nodes trust. Defaults to V(true), unless
              C(server) is a domain of the server's ACME certificate.
          encryption_key_file:
            type: str
            no_log: false
            description: >-
              Encrypt backups with the key in this file on the controller, which may be encrypted with Ansible Vault. If the
              file does not exist, Proxmox VE generates a key and the role saves it there, except in AWX, in a temporary
              directory, or if the namespace has encrypted backups.
              Without the key, the backups cannot be restored.
          master_pubkey_file:
            type: str
            no_log: false
            description: >-
              RSA public key (PEM) of at least 3072 bits on the controller. Each backup then includes a copy of the encryption
              key that only your private key can decrypt. After you replace the public key, older backups still need the old
              private key.
          prune_backups:
            type: raw
            description: >-
              Retention, if Proxmox VE prunes the backups instead of the backup server. See the M(baremetal.proxmox.storage)
              module.
          max_protected_backups:
            type: int
            description: Maximum number of protected backups per guest. V(-1) means unlimited.
          nodes:
            type: list
            elements: str
            description: Nodes that use the storage. Defaults to all nodes.
          disable:
            type: bool
            description: Disable the storage.
          recreate:
            type: bool
            description: >-
              Allow C(server) or C(datastore) to change. The role then removes the storage and recreates it with the same
              encryption keys. No backups are moved.
      pve_backup_user:
        type: str
        description: User account that the cluster uses on the backup servers. Defaults to C(CLUSTER@pbs).
      pve_backup_jobs:
        type: list
        elements: dict
        description: Backup jobs, in the same format as the C(config) option of the M(baremetal.proxmox.backup_job) module.
      pve_backup_jobs_state:
        type: str
        choices: [merged, replaced, overridden]
        default: merged
        description: >-
          How the list is applied. V(merged) adds and updates items. V(replaced) also resets omitted options to their
          defaults, and V(overridden) also removes unlisted items.
      pve_backup_files:
        type: list
        elements: dict
        default: []
        description: >-
          Scheduled file backups, which run on the nodes or inside guests. Each job needs C(storage), C(nfs) or C(mount).
        options:
          name:
            type: str
            required: true
            description: Name of the job. The job's systemd units are named C(baremetal-file-backup-NAME).
          state:
            type: str
            choices: [present, absent]
            default: present
            description: >-
              V(absent) removes the timer and the secrets of the job, and with a guest's last job its permissions. Backups stay.
          guests:
            type: list
            elements: str
            description: Names of guests in C(pve_guests) that run the job. If you omit this key, the job runs on the nodes.
          nodes:
            type: list
            elements: str
            description: Nodes that run the job. Defaults to all nodes.
          paths:
            type: list
            elements: str
            default: []
            description: >-
              Directories to back up. Tar archives can also include single files. Local file systems that are mounted below
              these paths are included. The job fails for any other, until you list it here or in C(exclude_mounts).
          exclude_mounts:
            type: list
            elements: str
            default: []
            version_added: 0.8.0
            description: Leave out the file systems that are mounted on or below these directories.
          node_configuration:
            type: bool
            default: false
            description: Back up C(/etc), C(/etc/pve) and a consistent copy of the pmxcfs database.
          before:
            type: list
            elements: str
            default: []
            description: >-
              Command to run first, such as a database dump, as a list of arguments. If the command fails, the backup fails.
          schedule:
            type: str
            default: daily
            description: Schedule as a systemd calendar event, such as V(daily) or V(Sun 03:00).
          storage:
            type: str
            description: Storage in C(pve_backup_storages) to back up to. A guest gets a token and a namespace of its own.
          server:
            type: str
            version_added: 0.3.0
            description: Address or name under which the guests reach the backup server. Defaults to the storage's setting.
          port:
            type: int
            version_added: 0.3.0
            description: Port on which the guests reach the backup server. Defaults to the storage's setting.
          test:
            type: bool
            version_added: 0.3.0
            description: Test each new or changed guest job with a small backup to the backup server. Defaults to V(true).
          encryption_key:
            type: raw
            no_log: true
            description: >-
              Contents of a key file without a passphrase, to encrypt a guest's backups to a backup server. You cannot use the
              cluster's key.
          nfs:
            type: str
            description: NFS share for tar archives, as C(SERVER:/EXPORT). It is only mounted while the job runs.
          mount:
            type: str
            description: Mount point of a share or disk for tar archives. The job fails if nothing is mounted there.
          directory:
            type: str
            description: >-
              Directory on the share. The archives are stored in its C(CLUSTER/HOST) subdirectory. Defaults to
              C(file-backups).
          keep:
            type: int
            description: Number of tar archives to keep. Required with C(nfs) and C(mount).
          encrypt_to:
            type: list
            elements: str
            default: []
            description: Public age or SSH keys to encrypt tar archives with.
          unencrypted:
            type: bool
            default: false
            description: Allow C(node_configuration) without encryption, although it contains keys and passwords.
          notify:
            type: str
            choices: [failure, always]
            default: failure
            description: >-
              When to notify. Nodes use the notification system of Proxmox VE, in addition to C(webhook) and C(mail).
          webhook:
            type: str
            no_log: true
            description: URL to which notifications are posted as JSON.
          mail:
            type: list
            elements: str
            default: []
            description: Recipients of notifications. Requires C(/usr/sbin/sendmail).
      pve_backup_client_url:
        type: str
        default: http://download.proxmox.com/debian/pbs-client
        description: Repository from which guests install C(proxmox-backup-client) for C(pve_backup_files).
      pve_backup_window:
        type: dict
        default: {}
        description: >-
          Time window over which jobs without a start time are spread. See the C(baremetal.proxmox.backup_stagger) filter.
        options:
          start:
            type: str
            description: Start of the window (HH:MM). Defaults to 22:00.
          end:
            type: str
            description: End of the window (HH:MM), on the next day if earlier than the start. Defaults to 06:00.
          step:
            type: int
            description: Interval in minutes to which start times are rounded. Defaults to 5.
