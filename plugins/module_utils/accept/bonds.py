# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The bonds of a node, in the format of the survey."""

from __future__ import annotations

from typing import Any

from ..hardware import bonds
from ..machine.machine import Machine


def read(machine: Machine) -> dict[str, dict[str, Any]]:
    return {name: describe(bond) for name, bond in bonds.read(machine).items()}


def describe(bond: bonds.Bond) -> dict[str, Any]:
    """C(partner): the address of the switch and the key of its group. C(works): the member can take over."""
    members = {}
    for name, member in bond.members.items():
        partner = None
        if member.switch and not member.is_unanswered:
            partner = f"{member.switch} key {member.switch_key}"
        members[name] = {"up": member.up, "partner": partner, "works": bond.works(member)}
    return {
        "lacp": bond.lacp,
        "broadcast": "broadcast" in bond.mode,
        "standby": "active-backup" in bond.mode,
        "active": bond.active,
        "rate": bond.rate,
        "members": members,
    }
