---
# Gathered from the hosts by the playbook baremetal.proxmox.gather.

pve_access_roles:
  - roleid: Operator
    privs:
      - VM.Audit
      - VM.PowerMgmt

pve_access_groups:
  - groupid: operators
    comment: On call

pve_access_realms:
  - realm: corp
    type: ldap
    server1: ldap.example.org
    base_dn: dc=example
    user_attr: uid
    bind_dn: cn=proxmox
    password: "{{ vault_realm_corp_password | default(omit) }}"
  - realm: sso
    type: openid
    issuer_url: https://sso.example.org
    client_id: pve
    client_key: "{{ vault_realm_sso_client_key | default(omit) }}"

pve_access_users:
  - userid: alice@pve
    comment: 'Ä: first…'
    groups:
      - operators
  - userid: terraform@pve

pve_access_tokens:
  - tokenid: root@pam!cap
    privsep: false
  - tokenid: terraform@pve!rack1
    comment: Terraform

pve_access_acls:
  - path: /
    ugid: operators
    roleid: PVEAuditor
  - path: /
    ugid: terraform@pve
    roleid: PVEAdmin
  - path: /
    ugid: terraform@pve!rack1
    roleid: PVEAdmin
  - path: /pool/prod
    ugid: operators
    roleid: Operator
    propagate: false

pve_access_pools:
  - poolid: prod
    storage:
      - local
  - poolid: prod/web
    comment: web

pve_access_realm_sync_jobs:
  - id: corp
    realm: corp
    schedule: hourly
    scope: both
