# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The proxy, the CA certificates, SSH keys and the hardening profile: the rules of their modules."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ....module_utils.apt import base
from ....module_utils.apt.options import BaseOptions
from ....module_utils.core.findings import Finding
from ....module_utils.definitions.option import options_of
from ....module_utils.security import options as security
from ...inventory.inventory import Host, Inventory

Check = Callable[[Mapping[str, Any]], Iterable[Finding]]


def _checked(host: Host, role: str, options: Iterable[str], check: Check) -> Iterator[Finding]:
    names = {name: f"{role}_{name}" for name in options if f"{role}_{name}" not in host.broken}
    given = {name: host.get(variable) for name, variable in names.items() if host.get(variable) is not None}
    for finding in check(given):
        yield replace(finding, path=f"{role}_{finding.path}", host=host.name)


def machines(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory.all():
        yield from _checked(host, "pve_base", options_of(BaseOptions), base.check)
        yield from _checked(host, "pve_security", security.ARGUMENTS, security.check)


RULES = (machines,)
