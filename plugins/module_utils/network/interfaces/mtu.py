# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The MTU of interfaces that are stacked on each other. No I/O."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...interfaces import terms

Interface = Mapping[str, Any]
DEFAULT = 1500


def effective(interface: Interface, by_name: Mapping[str, Interface], depth: int = 8) -> int | None:
    """The MTU that the interface will have; None if that depends on an interface outside the list.

    A VLAN takes that of the device below it, everything else 1500.
    """
    if interface.get("mtu") is not None:
        return int(interface["mtu"]) if str(interface["mtu"]).isdecimal() else None
    if terms.type_of(interface) not in ("vlan", "alias"):
        return DEFAULT
    parent = by_name.get(str(terms.parent_of(interface)))
    return effective(parent, by_name, depth - 1) if parent is not None and depth else None


def layers_below(name: str, by_name: Mapping[str, Interface]) -> list[str]:
    """The devices below a bridge or VLAN that need an C(mtu) of their own to carry its frames, from the top down.

    The members of a bond take the bond's. So does a port NAME.TAG that is not listed, from NAME.
    """
    found = [name]
    for current in found:
        item = by_name.get(current, {"name": current})
        lower = [*terms.name_list(item.get("bridge_ports")), str(terms.parent_of(item) or "")]
        found += [one for one in dict.fromkeys(lower) if one and one != "none" and one not in found]
    return [one for one in found[1:] if one in by_name or "." not in one]


def lacking(name: str, size: int, by_name: Mapping[str, Interface]) -> list[str]:
    """The layers below an interface that the list does not give at least this MTU."""
    given = {layer: str(by_name.get(layer, {}).get("mtu")) for layer in layers_below(name, by_name)}
    return [layer for layer, text in given.items() if (int(text) if text.isdecimal() else DEFAULT) < size]
