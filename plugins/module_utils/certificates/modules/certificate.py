# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(certificate)."""

from __future__ import annotations

from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ...api.client import CONNECTION_SPEC, Client
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ..node_certificate import Endpoint
from ..options import NodeCertificateOptions
from ..replacing import replace_certificate


class Certificate(Operation):
    module = "certificate"
    options = NodeCertificateOptions
    connection = CONNECTION_SPEC
    relations = {"required_if": [("state", "own", ["certificate", "key"])]}
    planned = True
    api = True

    def __init__(
        self, connect: Callable[[AnsibleModule], Client] = Client.from_module, endpoint: Endpoint | None = None
    ) -> None:
        self.connect, self.endpoint = connect, endpoint

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(NodeCertificateOptions, module.params)
        return replace_certificate(module, options, self.connect, self.endpoint or Endpoint.from_params(module.params))

    documentation = """
short_description: Manage the API certificate of a Proxmox VE node
description:
  - Uploads a custom certificate for the web interface and API of a node, or orders one from an ACME provider. The certificates
    that the nodes of a cluster use among themselves are not changed.
  - Certificates are compared by fingerprint. Private keys are never read or returned.
  - The module waits until pveproxy has restarted and presents the new certificate.
extends_documentation_fragment:
  - baremetal.proxmox.connection
notes:
  - Before anything is changed, C(openssl) validates certificate and key on the machine that runs the module.
  - Proxmox VE renews ACME certificates automatically before they expire. O(min_days) covers failed renewals.
  - With O(api_host), only the server certificate is compared, not the whole chain.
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
  baremetal.proxmox.certificate:
    certificate: "{{ lookup('ansible.builtin.file', 'certificates/' ~ inventory_hostname ~ '.pem') }}"
    key: "{{ vault_certificate_key }}"

- name: Order a certificate from Let's Encrypt
  baremetal.proxmox.certificate:
    state: acme
    domains: ["{{ inventory_hostname }}.example.org"]

- name: Use the certificate signed by the cluster's CA
  baremetal.proxmox.certificate:
    state: absent
"""
    returns = """
action:
  description: The action, V(none), V(upload), V(order), V(renew), V(remove) or V(revoke).
  returned: success
  type: str
  sample: upload
reason:
  description: Reason for the action.
  returned: unless RV(action) is V(none)
  type: str
  sample: the node has no custom certificate
before:
  description: The previous custom certificate, empty if there was none. Times are Unix timestamps.
  returned: success
  type: dict
  sample: {}
after:
  description: The new custom certificate. In check mode, it only has the fields that are known in advance.
  returned: success
  type: dict
  sample:
    subject: /CN=pve1.example.org
    issuer: /O=Example/CN=Our CA
    san: [pve1.example.org]
    notbefore: 1795171718
    notafter: 1802947718
    fingerprint: 6C:26:4D:41:30:8B:F7:6A:53:33:A0:7F:E6:AC:15:DD:43:DF:27:53:72:A0:4B:90:4A:07:69:71:A7:26:EF:12
"""
