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
              C(ansible_host) of the backup server.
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
            default: true
            description: >-
              Trust the server certificate by its fingerprint. Set it to V(false) if a CA that the nodes trust issues and
              renews the certificate.
          encryption_key_file:
            type: str
            no_log: false
            description: >-
              Encrypt backups with the key in this file on the controller, which may be encrypted with Ansible Vault. If the
              file does not exist, Proxmox VE generates a key and the role saves it there, except in AWX.
              Without the key, the backups cannot be restored.
          master_pubkey_file:
            type: str
            no_log: false
            description: >-
              RSA public key (PEM) on the controller. Each backup then includes a copy of the encryption key that only your
              private key can decrypt. Applied when the storage is created.
          prune_backups:
            type: raw
            description: >-
              Retention, if Proxmox VE prunes the backups instead of the backup server. See the module
              M(baremetal.proxmox.storage).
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
      pve_backup_user:
        type: str
        description: User on the backup servers. Defaults to C(CLUSTER@pbs).
      pve_backup_jobs:
        type: list
        elements: dict
        description: Backup jobs, in the format of C(config) of the module M(baremetal.proxmox.backup_job).
      pve_backup_jobs_state:
        type: str
        choices: [merged, replaced, overridden]
        default: merged
        description: >-
          How the list is applied. V(merged) adds and updates items, V(replaced) also resets omitted options to their
          defaults, V(overridden) also removes items that are not listed.
      pve_backup_window:
        type: dict
        default: {}
        description: >-
          Time window over which jobs without a start time are spread. See the filter C(baremetal.proxmox.backup_stagger).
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
