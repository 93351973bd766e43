---
# Everything of the role pve_access, and names that may already be in the cluster.
pve:
  hosts:
    pve1: {ansible_host: 192.0.2.11}
    pve2: {ansible_host: 192.0.2.12}
    pve3: {ansible_host: 192.0.2.13}
  vars:
    pve_cluster_name: access
    pve_access_state: overridden
    pve_access_realms:
      - {realm: pam, comment: Nodes}
      - realm: corp
        type: ldap
        server1: ldap.example.org
        mode: ldaps
        verify: true
        base_dn: dc=example,dc=org
        user_attr: uid
        bind_dn: cn=proxmox
        password: "{{ vault_ldap }}"
        sync-defaults-options: scope=both,remove-vanished=acl;entry
    pve_access_realm_sync_jobs:
      - {id: corp, realm: corp, schedule: hourly, scope: both}
    pve_access_roles:
      - {roleid: Operator, privs: [VM.Audit, VM.PowerMgmt]}
    pve_access_groups:
      - {groupid: operators, comment: On call}
    pve_access_users:
      - {userid: alice@pve, groups: [operators], password: "{{ vault_alice }}"}
      - {userid: bob@corp, enable: false, comment: null}
      - {userid: terraform@pve}
    pve_access_tokens:
      - {tokenid: terraform@pve!rack1, secret_file: /root/terraform.token, regenerate: lost}
      - {tokenid: root@pam!backup, privsep: false}
    pve_access_pools:
      - {poolid: prod/web, vms: [100, 101], storage: local}
      - {poolid: prod}
    pve_access_acls:
      - {path: /, ugid: operators, roleid: PVEAuditor}
      - {path: /vms, ugid: operators, roleid: Operator}
      - {path: /pool/prod, ugid: bob@corp, roleid: NoAccess, propagate: false}
      - {path: /, ugid: terraform@pve, roleid: PVEAdmin}
      - {path: /, ugid: terraform@pve!rack1, roleid: PVEAdmin}
    vault_alice: canary-alice
    vault_ldap: canary-ldap
