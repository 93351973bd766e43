# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(pbs_certificate)."""

from __future__ import annotations

from contextlib import closing

from ansible.module_utils.basic import AnsibleModule

from ...api.client import BACKUP_CONNECTION_SPEC, Client
from ...certificates.modules.certificate import Certificate
from ...certificates.options import CertificateOptions
from ...certificates.replacing import replace_certificate
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from .. import server_certificate
from ..server_certificate import ServerCertificate


class PbsCertificate(Operation):
    module = "pbs_certificate"
    options = CertificateOptions
    connection = BACKUP_CONNECTION_SPEC
    relations = Certificate.relations
    planned = True
    api = True

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(CertificateOptions, module.params)
        endpoint = server_certificate.endpoint(module.params)

        def in_force() -> str | None:
            with closing(Client.backup_server(module)) as client:
                certificate = ServerCertificate(client, endpoint, timeout=0, warn=module.warn)
                return certificate.in_force() if client.installed else None

        previous = None if module.check_mode else in_force()
        result = replace_certificate(module, options, Client.backup_server, endpoint, ServerCertificate)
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
