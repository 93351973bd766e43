# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: acme_options
short_description: Convert ACME domains to node options
version_added: 0.1.0
description:
  - Assigns domains to C(acmedomain0) to C(acmedomain5), and removes unused ones of these settings.
positional: _input
options:
  _input:
    description: Domains with C(domain) and optionally C(plugin) and C(alias) (variable C(pve_certificate_domains)).
    type: list
    elements: dict
    required: true
  account:
    description: ACME account for the certificate.
    type: str
    default: default
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Set the domains of the certificate
  baremetal.proxmox.node_options:
    config: "{{ [{'domain': 'pve1.example.org', 'plugin': 'cloudflare'}] | baremetal.proxmox.acme_options }}"
"""

RETURN = r"""
_value:
  description: Value for the option C(config) of M(baremetal.proxmox.node_options).
  type: dict
  sample: {acme: {account: default}, acmedomain0: {domain: pve1.example.org, plugin: cloudflare}, acmedomain1: null}
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..plugin_utils.certificates import acme
from ..plugin_utils.common.filters import filter_errors


def acme_options(domains: Sequence[Mapping[str, Any]], account: str = "default") -> dict[str, Any]:
    with filter_errors():
        return acme.node_options(domains, account)


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"acme_options": acme_options}
