# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The proxy, the CA certificates and revoked SSH keys: the rules of their modules."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ....module_utils.apt import base
from ....module_utils.apt.options import BaseOptions
from ....module_utils.core.findings import Finding
from ....module_utils.definitions.option import options_of
from ....module_utils.security.options import find_revoked
from ...inventory.inventory import Inventory


def proxy_and_authorities(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.all():
        given = {}
        for name in options_of(BaseOptions):
            variable = f"pve_base_{name}"
            if variable not in host.broken and host.get(variable) is not None:
                given[name] = host.get(variable)
        for finding in base.check(given):
            yield replace(finding, path=f"pve_base_{finding.path}", host=host.name)


def revoked_keys(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.all():
        for finding in find_revoked(
            host.get("pve_security_ssh_keys", ()), host.get("pve_security_revoked_ssh_keys", ())
        ):
            yield replace(finding.inside("pve_security_ssh_keys"), host=host.name)


RULES = (proxy_and_authorities, revoked_keys)
