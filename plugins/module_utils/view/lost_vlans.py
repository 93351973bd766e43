# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The VLANs in which a guest would reach no other machine, from the interfaces of a node."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ..guest_config.devices import Nic
from ..interfaces import vlans
from .answers import Row


def _as_item(name: str, interface: Row) -> Row:
    """A row of the API has other keys than an item of the inventory, and omits C(autostart) if that is off."""
    if "iface" not in interface:
        return {"name": name, **interface}
    item = {key.replace("-", "_"): value for key, value in interface.items()}
    return {"name": name, "autostart": False, "addresses": item.get("cidr") or item.get("cidr6"), **item}


def list_takers(nic: Nic, interfaces: Mapping[str, Row]) -> Iterator[tuple[str, int]]:
    """Yield the interfaces below the guest's bridge that take one of its VLANs, each with that VLAN."""
    if not nic.uses_vlans:
        return
    items = {name: _as_item(name, interface) for name, interface in interfaces.items()}
    for name, bridge, tag in vlans.list_taken(items):
        if bridge == nic.bridge and tag in vlans.of_guest(nic.keys):
            yield name, tag


def list_lost(nic: Nic, interfaces: Mapping[str, Row]) -> set[int]:
    needed, bridge = vlans.of_guest(nic.keys), interfaces.get(nic.bridge, {})
    if nic.keys.get("trunks") and bridge.get("type") == "bridge" and not vlans.is_aware(bridge):
        return needed
    return vlans.blocked(needed, bridge, interfaces) | {tag for _name, tag in list_takers(nic, interfaces)}
