# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The VLANs that a Linux bridge passes to its ports, and those that a guest's interface needs (tap_plug in PVE/Network.pm)."""

from __future__ import annotations

import functools
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from . import terms

Interface = Mapping[str, Any]
_GREATEST = 4094
# Lines that add VLANs, on a bridge or on one of its ports
_LINES = ("bridge-vids", "bridge-pvid", "bridge-access")


def expanded(ranges: object) -> frozenset[int]:
    """Return the VLANs of a list such as C(10 20-29), without its invalid words."""
    return _expanded(" ".join(terms.name_list(ranges)))


@functools.cache
def _expanded(ranges: str) -> frozenset[int]:
    found: set[int] = set()
    for word in terms.name_list(ranges):
        if match := re.fullmatch(r"(\d{1,4})(?:-(\d{1,4}))?", word):
            found.update(range(int(match[1]), min(int(match[2] or match[1]), _GREATEST) + 1))
    return frozenset(found)


def text(vlans: Iterable[int]) -> str:
    """Return C(VLAN 10, 20-29)."""
    runs: list[list[int]] = []
    for vlan in sorted(vlans):
        if runs and runs[-1][1] == vlan - 1:
            runs[-1][1] = vlan
        else:
            runs.append([vlan, vlan])
    return "VLAN " + ", ".join(str(first) if first == last else f"{first}-{last}" for first, last in runs)


def of_guest(network: Mapping[str, Any]) -> set[int]:
    return {*expanded(network.get("tag")), *expanded(network.get("trunks"))}


def is_aware(bridge: Interface) -> bool:
    return terms.boolean(bridge.get("bridge_vlan_aware"))


def ports(bridge: Interface) -> list[str]:
    return [name for name in terms.name_list(bridge.get("bridge_ports")) if name != "none"]


def blocked(vlans: set[int], bridge: Interface, interfaces: Mapping[str, Interface]) -> set[int]:
    """Return the VLANs that reach no port. Without C(bridge-vids), ifupdown2 only passes the untagged VLAN 1."""
    if not (vlans and is_aware(bridge) and ports(bridge)):
        return set()
    carried = [frozenset({1})]
    for one in (bridge, *(interfaces.get(name, {}) for name in ports(bridge))):
        carried += [expanded(one.get("bridge_vids")), expanded(one.get("extra", one).get("bridge-access"))]
        for line in one.get("options") or ():
            if line.replace("_", "-").startswith(_LINES):
                carried.append(expanded(line))
    for some in carried:
        vlans = vlans - some
    return vlans


def passes_none(bridge: Interface, interfaces: Mapping[str, Interface]) -> bool:
    tagged = set(range(2, _GREATEST + 1))
    return not bridge.get("bridge_vids") and blocked(tagged, bridge, interfaces) == tagged


def list_taken(interfaces: Mapping[str, Interface]) -> Iterator[tuple[str, str, int]]:
    """Yield each VLAN interface that keeps a VLAN from a bridge, with that bridge and VLAN.

    Linux gives such an interface its frames before the bridge sees any (__netif_receive_skb_core).
    """
    bridges = {name: one for name, one in interfaces.items() if one.get("type") == "bridge"}
    bridge_of = {port: name for name, one in bridges.items() for port in ports(one)}
    of_members = {
        member: bridge
        for port, bridge in bridge_of.items()
        for member in terms.name_list(interfaces.get(port, {}).get("slaves"))
    }
    # a port NAME.TAG needs no item of its own
    for name in dict.fromkeys([*interfaces, *bridge_of]):
        item = interfaces.get(name, {"name": name})
        parent, tag = str(terms.parent_of(item)), str(terms.vlan_id(item))
        bridge = bridge_of.get(parent) or of_members.get(parent)
        starts = name in bridge_of or item.get("autostart") is None or terms.boolean(item["autostart"])
        if terms.type_of(item) != "vlan" or not (bridge and tag.isdecimal() and starts):
            continue
        # for a bridge that is not VLAN-aware, Proxmox itself puts PORT.TAG into BRIDGEvTAG (PVE/Network.pm)
        own_bridge = f"{bridge}v{tag}"
        as_proxmox = name == f"{parent}.{tag}" and bridge_of.get(name, own_bridge) == own_bridge
        if is_aware(bridges[bridge]) or not as_proxmox or terms.given(item, "addresses"):
            yield name, bridge, int(tag)


def find_problem(network: Mapping[str, Any], interfaces: Mapping[str, Interface]) -> tuple[str, str] | None:
    """Return what is wrong with the bridge of a guest's interface, and a hint. Proxmox mostly starts it without a word."""
    bridge, needed = interfaces.get(str(network.get("bridge")), {}), of_guest(network)
    if lost := blocked(needed, bridge, interfaces):
        return f"does not carry {text(lost)}, so this traffic never leaves the node", "Add it to bridge_vids"
    if network.get("trunks") and bridge.get("type") == "bridge" and not is_aware(bridge):
        return f"is not VLAN-aware, so the guest does not start with {text(needed)} as trunks", "Set bridge_vlan_aware"
    return None
