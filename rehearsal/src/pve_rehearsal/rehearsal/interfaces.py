# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The interfaces of one machine: those that the inventory lists, and those that it takes for granted."""

from __future__ import annotations

import ipaddress
import itertools
from collections.abc import Iterator
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv4Interface, IPv6Address, IPv6Interface
from typing import Any

from ansible_collections.baremetal.proxmox.plugins.module_utils.interfaces import terms
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.interfaces.interface import (
    normalize,
    public_item,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.interfaces.plan import plan_interfaces

VARIABLE = "pve_network_interfaces"
NICS = ("eth", "OVSPort")
Item = dict[str, Any]
Address = IPv4Address | IPv6Address


@dataclass(frozen=True)
class Exit:
    """Where the frames of an interface leave the machine. `tag`: their VLAN on the cable."""

    nic: str
    tag: int | None = None


def without_vlans(item: Item) -> Item:
    """A VLAN-aware bridge as a plain one, for a kernel that cannot filter VLANs."""
    return {option: value for option, value in item.items() if option not in ("bridge_vlan_aware", "bridge_vids")}


class Interfaces:
    """`items` has every interface that one of them names. `granted`: those that have to be there before the first run."""

    def __init__(self, listed: list[Item]) -> None:
        self.items = {str(one["name"]): normalize(one) for one in listed}
        self.listed = set(self.items)
        self.granted: set[str] = set()
        self.reserved: set[str] = set()

    def complete(self) -> None:
        """Add what the items name. A bond or bridge that is not listed exists already, with a NIC."""
        while missing := [name for item in self.items.values() for name in self.lower(item) if name not in self.items]:
            item = normalize({"name": missing[0]})
            if item["type"] in ("bond", "bridge"):
                self.grant({**item, "slaves" if item["type"] == "bond" else "bridge_ports": [self.new_nic()]})
            else:
                self.items[item["name"]] = item

    def new_nic(self) -> str:
        taken = {*self.reserved, *self.items, *(name for item in self.items.values() for name in self.lower(item))}
        return next(name for name in (f"nic{number}" for number in itertools.count()) if name not in taken)

    def grant(self, item: Item) -> None:
        self.items[item["name"]] = normalize(item)
        self.granted.add(item["name"])

    def lower(self, item: Item) -> list[str]:
        if item["type"] == "OVSIntPort":
            owners = [name for name, one in self.items.items() if item["name"] in one.get("ovs_ports", ())]
            return [item["ovs_bridge"]] if item["ovs_bridge"] else owners
        if item["type"] == "OVSBridge":
            own = [name for name, one in self.items.items() if one.get("ovs_bridge") == item["name"]]
            ports = dict.fromkeys([*item["ovs_ports"], *own])
            return [name for name in ports if self.items.get(name, {}).get("type") != "OVSIntPort"]
        parent = terms.parent_of(item)
        return [parent] if parent else [name for field in terms.PORT_FIELDS for name in item.get(field, ())]

    def exits(self, name: str) -> list[Exit]:
        """Of a bridge, only those of its first port: more on one switch would be a loop."""
        item = self.items[name]
        if item["type"] in NICS:
            return [Exit(name)]
        lower = self.lower(item)
        below = [one for port in (lower[:1] if self.is_bridge(name) else lower) for one in self.exits(port)]
        tag = item.get("vlan_id") or (item["ovs_tag"] if item["type"] == "OVSIntPort" else None)
        return [Exit(one.nic, one.tag or tag) for one in below]

    def is_bridge(self, name: str) -> bool:
        return self.items.get(name, {}).get("type") in ("bridge", "OVSBridge")

    def nics(self) -> list[str]:
        return [name for name, item in self.items.items() if item["type"] in NICS]

    def lags(self) -> dict[str, str]:
        """{NIC: bond} of the bonds that speak LACP."""
        bonds = [one for one in self.items.values() if str(one.get("bond_mode")).startswith(("802.3ad", "lacp"))]
        return {nic: bond["name"] for bond in bonds for nic in self.lower(bond)}

    def addresses(self) -> Iterator[tuple[str, IPv4Interface | IPv6Interface]]:
        for name, item in self.items.items():
            yield from ((name, ipaddress.ip_interface(text)) for text in item["addresses"])

    def holder(self, address: Address) -> str | None:
        """With routed guests, a bridge without ports has the address of the NIC, too."""
        names = [name for name, own in self.addresses() if own.ip == address]
        return min(names, key=lambda name: bool(terms.isolated(self.items[name], self.items)), default=None)

    def with_gateway(self) -> list[str]:
        return [name for name, item in self.items.items() if item["gateway"]]

    def chain(self, name: str) -> list[str]:
        """The interface and all below it."""
        return [name, *(one for lower in self.lower(self.items[name]) for one in self.chain(lower))]

    def needs_kernel(self) -> Iterator[str]:
        """What containers cannot have."""
        for name, item in self.items.items():
            if item["type"] not in ("eth", "bridge", "alias"):
                yield name

    def vlan_aware(self) -> list[str]:
        return [name for name, item in self.items.items() if item.get("bridge_vlan_aware")]

    def file(self, wanted: list[str], nics: list[str], *, vlans: bool) -> str:
        """/etc/network/interfaces with these and what is below them. Their commands may need what is not installed yet."""
        names = dict.fromkeys(one for name in wanted for one in self.chain(name))
        config = [public_item(self.items[name] | {hook: [] for hook in terms.HOOKS}) for name in names]
        config = config if vlans else [without_vlans(item) for item in config]
        start = "auto lo\niface lo inet loopback\n"
        text = plan_interfaces(start, config, overridden=False, physical=nics, known=nics).text
        return str(text if "\nsource " in text else f"{text}\nsource /etc/network/interfaces.d/*\n")
