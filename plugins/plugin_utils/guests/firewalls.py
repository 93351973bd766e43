# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The key C(firewall) of an entry of C(pve_guests), and C(pve_guest_firewalls), as items of the module C(guest_firewall)."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ...module_utils.definitions.kinds import split_list
from .systems import System

MODULE = "guest_firewall"
Item = dict[str, Any]
ByModule = Mapping[str, Sequence[Item]]


def vmid_of(item: Mapping[str, Any]) -> str:
    return str(item.get("vmid", item.get("name"))).strip()


def removed(guests: Iterable[Mapping[str, Any]]) -> set[str]:
    return {vmid_of(one) for one in guests if one.get("state") == "absent"}


def items(systems: Sequence[System], listed: Iterable[Mapping[str, Any]]) -> list[Item]:
    """The firewalls of entries, then the listed ones."""
    paired = {one.entry.key: one for one in systems if one.pairs}
    own = [
        _completed({"vmid": one.item["vmid"], **one.entry.firewall}, one)
        for one in systems
        if one.entry.firewall is not None
    ]
    return own + [_completed(one, paired[vmid_of(one)]) if vmid_of(one) in paired else dict(one) for one in listed]


def _completed(firewall: Mapping[str, Any], system: System) -> Item:
    """With the fixed and shared addresses of the guest, and those of the other guests of its pairs."""
    own = [str(net.ip) for net in system.entry.connection.fixed]
    # Proxmox itself lets the fixed addresses of a container pass
    needed = system.pairs or system.entry.kind == "vm"
    derived = {
        "addresses": [*own, *(pair["address"] for pair in system.pairs)] if needed else [],
        "vrrp_peers": [one for pair in system.pairs for one in pair["guests"] if one not in own],
    }
    given = {name: [*split_list(firewall.get(name) or []), *some] for name, some in derived.items() if some}
    return {**firewall, **given}


def add(firewalls: Sequence[Item], guests: ByModule, first: dict[str, list[Item]], late: dict[str, list[Item]]) -> None:
    """Adds each firewall to the items that create its guest. Clones of templates with packages are created late."""
    listed, early, later = ({vmid_of(one) for some in part.values() for one in some} for part in (guests, first, late))
    waiting = listed - early
    gone = removed(one for some in guests.values() for one in some)
    for part, chosen in (
        (first, [one for one in firewalls if vmid_of(one) not in waiting | gone]),
        (late, [one for one in firewalls if vmid_of(one) in waiting & later]),
    ):
        if chosen:
            part[MODULE] = chosen
