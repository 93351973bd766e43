# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ages, guests and commands in the variables for restores and drills."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ....module_utils.core import units
from ....module_utils.core.findings import Finding, Invalid, expected
from ....module_utils.restore.choice import read_limit
from ....module_utils.restore.drill import read_check
from ...inventory.inventory import Inventory


def _positive(value: int) -> None:
    if value < 1:
        raise expected("a number above 0", value)


def _checks(checks: Mapping[Any, Any]) -> None:
    for name, text in checks.items():
        try:
            if not isinstance(text, str):
                raise expected("a command", text)
            read_check(text)
        except Invalid as error:
            raise error.inside(str(name)) from None


def _guests(items: list[Mapping[str, Any]]) -> None:
    for number, item in enumerate(items):
        try:
            if not any(item.get(key) for key in ("vmid", "name", "backup")):
                raise Invalid("vmid, name or backup is required")
            read_limit(item.get("before"))
        except Invalid as error:
            raise error.inside(f"[{item.get('name') or item.get('vmid') or number}]") from None


def _consents(words: list[str]) -> None:
    for word in words:
        if not word.strip().partition(" ")[0].isdecimal():
            raise expected("a VMID and a name, such as '110 web'", word)


_READERS: dict[str, Callable[[Any], object]] = {
    **dict.fromkeys(("pve_verify_backup_max_age", "pve_verify_drill_max_age"), units.read_age),
    **dict.fromkeys(("pve_guest_remove_backup_max_age", "pve_upgrade_backup_max_age"), units.read_age),
    **dict.fromkeys(("pve_restore_parallel", "pve_drill_parallel", "pve_drill_count"), _positive),
    "pve_restore_guests": _guests,
    "pve_restore_replace": _consents,
    "pve_drill_checks": _checks,
}


def values(inventory: Inventory) -> Iterator[Finding]:
    return read_all(inventory, _READERS)


def read_all(inventory: Inventory, readers: Mapping[str, Callable[[Any], object]]) -> Iterator[Finding]:
    """C(readers): by variable, a function that raises Invalid."""
    for host in inventory:
        for name, read in readers.items():
            try:
                if host.get(name) is not None and name not in host.broken:
                    read(host.get(name))
            except Invalid as error:
                found = error.finding.inside(name)
                yield Finding(found.path, found.problem, found.hint, host.name)


RULES = (values,)
