# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Bonds and certificates of one machine."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ..node.machine import Machine
from .trouble import Trouble, key_of

# pveupdate renews the certificate of a node in the first night of its last 14 days
CERTIFICATE_DAYS = 12
_NET = "/sys/class/net"
_OF_CLUSTER = "pve-root-ca.pem"


def read_bonds(machine: Machine) -> list[dict[str, Any]]:
    """Documentation/networking/bonding.rst. A bond of Open vSwitch is not there."""
    found = []
    for file in sorted(machine.path(_NET).glob("*/bonding/slaves")):
        name = file.parents[1].name
        members = (machine.read(f"{_NET}/{name}/bonding/slaves") or "").split()
        states = {one: (machine.read(f"{_NET}/{one}/bonding_slave/mii_status") or "").strip() for one in members}
        found.append({"name": name, "members": members, "down": [one for one in members if states[one] != "up"]})
    return found


def bonds(node: str, found: Iterable[Mapping[str, Any]]) -> Iterator[Trouble]:
    for bond in (one for one in found if one["down"]):
        up = len(bond["members"]) - len(bond["down"])
        text = f"bond {bond['name']} has {up} of {len(bond['members'])} links: {', '.join(bond['down'])} is down"
        yield Trouble(key_of("bond", node, bond["name"]), text)


def certificates(node: str, days_left: Mapping[str, int], within: int = 0) -> Iterator[Trouble]:
    """Those that have expired, or will in fewer days than C(within)."""
    for name, days in days_left.items():
        if days < within:
            state = "has expired" if days < 0 else f"expires in {days} days"
            command = " (pvecm updatecerts --force)" if name == "pve-ssl.pem" else ""
            key = key_of("certificate", "" if name == _OF_CLUSTER else node, name)
            yield Trouble(key, f"certificate {name} {state}. Renew it{command}", patience=0)
