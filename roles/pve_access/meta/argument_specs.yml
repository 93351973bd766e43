---
argument_specs:
  main:
    short_description: Manage users, permissions and API tokens
    description:
      - Manages the realms, roles, groups, users, API tokens, resource pools and permissions of a cluster.
      - The role only manages the lists that you set.
    options:
      pve_access_state:
        type: str
        choices: [merged, replaced, overridden]
        default: merged
        description: >-
          How the lists are applied. V(merged) adds and updates items. V(replaced) also resets omitted options to their
          defaults, and V(overridden) also removes unlisted items. Built-in realms and roles and C(root@pam) are never
          removed.
      pve_access_members:
        type: list
        elements: str
        description: >-
          Inventory names of all cluster nodes, in order. The playbooks pass the whole group, regardless of C(--limit).
          Defaults to the hosts of the play.
      pve_access_realms:
        type: list
        elements: dict
        description: Authentication realms, in the same format as the C(config) option of the M(baremetal.proxmox.realm)
          module.
      pve_access_realm_sync_jobs:
        type: list
        elements: dict
        description: Realm sync jobs, in the same format as the C(config) option of the M(baremetal.proxmox.realm_sync_job)
          module.
      pve_access_roles:
        type: list
        elements: dict
        description: Roles, in the same format as the C(config) option of the M(baremetal.proxmox.role) module.
      pve_access_groups:
        type: list
        elements: dict
        description: User groups, in the same format as the C(config) option of the M(baremetal.proxmox.group) module.
      pve_access_users:
        type: list
        elements: dict
        description: Users, in the same format as the C(config) option of the M(baremetal.proxmox.user) module.
      pve_access_tokens:
        type: list
        elements: dict
        no_log: false
        description: API tokens, in the same format as the C(config) option of the M(baremetal.proxmox.token) module.
      pve_access_pools:
        type: list
        elements: dict
        description: Resource pools, in the same format as the C(config) option of the M(baremetal.proxmox.pool) module.
      pve_access_acls:
        type: list
        elements: dict
        description: ACL entries, in the same format as the C(config) option of the M(baremetal.proxmox.acl) module.
