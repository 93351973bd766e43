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
        description: Authentication realms, in the format of C(config) of the module M(baremetal.proxmox.realm).
      pve_access_realm_sync_jobs:
        type: list
        elements: dict
        description: Realm sync jobs, in the format of C(config) of the module M(baremetal.proxmox.realm_sync_job).
      pve_access_roles:
        type: list
        elements: dict
        description: Roles, in the format of C(config) of the module M(baremetal.proxmox.role).
      pve_access_groups:
        type: list
        elements: dict
        description: User groups, in the format of C(config) of the module M(baremetal.proxmox.group).
      pve_access_users:
        type: list
        elements: dict
        description: Users, in the format of C(config) of the module M(baremetal.proxmox.user).
      pve_access_tokens:
        type: list
        elements: dict
        no_log: false
        description: API tokens, in the format of C(config) of the module M(baremetal.proxmox.token).
      pve_access_pools:
        type: list
        elements: dict
        description: Resource pools, in the format of C(config) of the module M(baremetal.proxmox.pool).
      pve_access_acls:
        type: list
        elements: dict
        description: ACL entries, in the format of C(config) of the module M(baremetal.proxmox.acl).
