# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One SDN configuration, whether it runs, is planned or is declared in an inventory. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

Item = Mapping[str, Any]


@dataclass(frozen=True)
class Layout:
    """C(lists): the items in the format of the module C(sdn), by list and identity."""

    lists: Mapping[str, Mapping[str, Item]] = field(default_factory=dict)

    def all(self, option: str) -> Mapping[str, Item]:
        return self.lists.get(option, {})

    def where(self, option: str, key: str, value: object) -> list[Item]:
        return [item for item in self.all(option).values() if item.get(key) == value]

    def zone_of(self, vnet: str) -> Item:
        """Return the zone of a VNet, which is empty if either does not exist."""
        name = self.all("vnets").get(vnet, {}).get("zone", "")
        return self.all("zones").get(name, {})

    def provides(self, vnet: str, node: str) -> bool:
        zone = self.zone_of(vnet)
        return bool(zone) and node in (zone.get("nodes") or [node])

    def underlay(self, item: Item) -> Item:
        """Return the item that names the peers or the fabric of a zone or controller. An EVPN zone uses its controller."""
        return self.all("controllers").get(item.get("controller", ""), item)

    def peers(self, item: Item) -> list[str]:
        underlay = self.underlay(item)
        if not underlay.get("fabric"):
            return list(underlay.get("peers") or ())
        addresses = []
        for node in self.where("fabric_nodes", "fabric_id", underlay["fabric"]):
            if address := node.get("ip") or node.get("ip6"):
                addresses.append(address)
        return sorted(addresses)
