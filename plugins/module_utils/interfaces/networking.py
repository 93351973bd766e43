# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether networking.service will bring up the network at the next boot.

ifupdown and ifupdown2 both have a unit of that name. When the purge of a removed ifupdown runs its postrm script,
C(deb-systemd-helper purge networking.service) disables the unit of ifupdown2.
"""

from __future__ import annotations

import re

from ..machine.machine import Machine
from . import ifupdown

UNIT = "networking"
PURGE, ENABLE = "purge", "enable"
PROBLEM = "networking.service is disabled or masked, so the host would boot without a network"
ADVICE = "Run site.yml, or 'systemctl unmask networking; systemctl enable networking'"
_REAL_INTERFACE = re.compile(r"^[ \t]*iface[ \t]+(?!lo\s)", re.MULTILINE)

# The state of the unit, and whether it is disabled or masked
Unit = tuple[str, bool]


def _read_unit(machine: Machine) -> Unit:
    return machine.units([UNIT])[UNIT]


def is_missing_at_boot(machine: Machine, unit: Unit | None = None) -> bool:
    """A host may have disabled it on purpose, if another program runs its network."""
    state, is_disabled = unit or _read_unit(machine)
    if not is_disabled:
        return False
    patterns = [pattern.lstrip("/") for patterns in ifupdown.OTHER_MANAGERS.values() for pattern in patterns]
    if not any(any(machine.root.glob(pattern)) for pattern in patterns):
        return True
    return state == "active" and any(map(_REAL_INTERFACE.search, ifupdown.files(machine).values()))


def list_repairs(machine: Machine, unit: Unit | None = None) -> list[str]:
    unit = unit or _read_unit(machine)
    _state, is_disabled = unit
    if is_disabled and not is_missing_at_boot(machine, unit):
        return []
    packages = machine.read("/var/lib/dpkg/status") or ""
    has_remains = _has_state(packages, "ifupdown", "config-files") and _has_state(packages, "ifupdown2", "installed")
    return [repair for repair, is_due in ((PURGE, has_remains), (ENABLE, is_disabled)) if is_due]


def _has_state(packages: str, name: str, state: str) -> bool:
    return bool(re.search(rf"^Package: {name}\n(?:.+\n)*?Status: \S+ \S+ {state}$", packages, re.MULTILINE))
