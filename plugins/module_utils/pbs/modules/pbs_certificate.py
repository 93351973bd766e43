# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(pbs_certificate)."""

from __future__ import annotations

from contextlib import closing

from ansible.module_utils.basic import AnsibleModule

from ...api.client import BACKUP_CONNECTION_SPEC, Client
from ...certificates.converge import ARGUMENTS, converge
from ...certificates.modules.certificate import Certificate
from ...definitions.operation import Operation, Result
from .. import server_certificate
from ..server_certificate import ServerCertificate


class PbsCertificate(Operation):
    module = "pbs_certificate"
    arguments = {name: option for name, option in ARGUMENTS.items() if name != "revoke"}
    connection = BACKUP_CONNECTION_SPEC
    relations = Certificate.relations
    planned = True
    api = True

    def converge(self, module: AnsibleModule) -> Result:
        endpoint = server_certificate.endpoint(module.params)

        def in_force() -> str | None:
            with closing(Client.backup_server(module)) as client:
                certificate = ServerCertificate(client, endpoint, timeout=0, warn=module.warn)
                return certificate.in_force() if client.installed else None

        previous = None if module.check_mode else in_force()
        result = converge(module, Client.backup_server, endpoint, ServerCertificate)
        if not result["changed"] or module.check_mode:
            return result
        # a remote connection may not trust the new one
        new = result["after"].get("fingerprint") or (in_force() if endpoint.local else endpoint.presented())
        result.update(previous_fingerprint=previous, fingerprint=new)
        return result

    documentation = """
short_description: Manage the certificate of a Proxmox Backup Server
description:
  - Uploads a custom certificate for the API and web interface of a backup server, or orders one from an ACME provider.
  - Certificates are compared by fingerprint. Private keys are never read or returned.
  - The module waits until the server presents the new certificate.
extends_documentation_fragment:
  - baremetal.proxmox.connection.backup_server
  - baremetal.proxmox.connection
notes:
  - Clients that trust the server by its fingerprint refuse a new certificate. M(baremetal.proxmox.storage_pbs_fingerprint)
    updates a cluster.
  - The server renews an ACME certificate by itself, which changes its fingerprint, too.
options:
  state:
    description:
      - V(own) uploads O(certificate) and O(key) if the server has another certificate.
      - V(acme) orders a certificate for the domains in the server's options (M(baremetal.proxmox.pbs_node_options)) if it has
        a self-signed certificate or one for other domains. It renews a certificate that expires in less than O(min_days).
      - V(absent) replaces a custom certificate with a new self-signed one.
  certificate:
    description: PEM certificate chain, starting with the server certificate. Required if O(state=own).
  key:
    description: PEM private key without a passphrase. Required if O(state=own).
  domains:
    description: Domains that the server's options must contain if O(state=acme). In check mode, they replace the current ones.
  account:
    description: ACME account that the server's options must name if O(state=acme). In check mode, it replaces the current one.
  previous_account:
    description:
      - ACME account that the server's options named before a task changed it. A new certificate is ordered if it differs from
        the current one. If the order fails, the options get this account back.
  min_days:
    description:
      - Minimum remaining validity in days. With O(state=acme), the certificate is renewed below this limit; with O(state=own),
        the module returns a warning.
  force:
    description: Renew the certificate in any case if O(state=acme). The task then always reports a change.
  timeout:
    description: Time limit for an order in seconds.
attributes:
  check_mode:
    description: Returns what would change, without changing anything.
    support: full
  diff_mode:
    description: Returns subject, issuer, names, validity and fingerprint, but no keys.
    support: full
"""
    examples = """
- name: Upload a custom certificate
  baremetal.proxmox.pbs_certificate:
    certificate: "{{ lookup('ansible.builtin.file', 'certificates/pbs1.pem') }}"
    key: "{{ vault_certificate_key }}"
"""
    returns = """
action:
  description: The action, V(none), V(upload), V(order), V(renew) or V(remove).
  returned: success
  type: str
reason:
  description: Reason for the action.
  returned: unless RV(action) is V(none)
  type: str
before:
  description: The previous custom certificate, as RV(baremetal.proxmox.certificate#module:before).
  returned: success
  type: dict
after:
  description: The new custom certificate. In check mode, it only has the fields that are known in advance.
  returned: success
  type: dict
previous_fingerprint:
  description: Fingerprint of the certificate that was replaced, also if that was self-signed.
  returned: if changed, except in check mode
  type: str
fingerprint:
  description: Fingerprint of the new certificate.
  returned: if changed, except in check mode
  type: str
"""
