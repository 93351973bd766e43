# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The state of Linux bonds, from /proc/net/bonding (drivers/net/bonding/bond_procfs.c)."""

from __future__ import annotations

import re
from typing import Any

from ..node.hardware import sysfs
from ..node.machine import Machine

_DIRECTORY = "/proc/net/bonding"
# Bits of the state of an LACP port
_CARRIES, _DEFAULTED = 0x30, 0x40
_NOBODY = "00:00:00:00:00:00"


def read(machine: Machine) -> dict[str, dict[str, Any]]:
    return {name: parse(sysfs.text(machine, f"{_DIRECTORY}/{name}") or "") for name in sysfs.names(machine, _DIRECTORY)}


def _field(text: str, name: str) -> str | None:
    found = re.search(rf"(?m)^\s*{name}: (.*)$", text)
    return found[1].strip() if found else None


def parse(text: str) -> dict[str, Any]:
    """C(partner): the address of the switch and the key of its group. C(works): the member can take over."""
    head, *parts = re.split(r"(?m)^(?=Slave Interface: )", text)
    mode = _field(head, "Bonding Mode") or ""
    lacp, members = "802.3ad" in mode, {}
    for part in parts:
        own, _heading, theirs = part.partition("details partner lacp pdu:")
        state, system = int(_field(own, "port state") or 0), _field(theirs, "system mac address")
        answers = lacp and system not in (None, _NOBODY) and not state & _DEFAULTED
        inside = answers and _field(own, "Aggregator ID") == _field(head, "Aggregator ID")
        up = _field(own, "MII Status") == "up"
        members[_field(own, "Slave Interface")] = {
            "up": up,
            "partner": f"{system} key {_field(theirs, 'oper key')}" if answers else None,
            "works": up and (not lacp or (inside and state & _CARRIES == _CARRIES)),
        }
    return {
        "lacp": lacp,
        "broadcast": "broadcast" in mode,
        "standby": "active-backup" in mode,
        "active": _field(head, "Currently Active Slave"),
        "rate": _field(head, "LACP rate"),
        "members": members,
    }
