# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""VLAN interfaces below a bridge. Linux gives them their frames before the bridge sees any (__netif_receive_skb_core)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ....module_utils.core.findings import Finding
from ....module_utils.core.grouping import some
from ....module_utils.interfaces import vlans
from ....module_utils.resources.relations.cluster_state import find_equipment
from ....module_utils.sdn.objects import Vnet, Zone
from ...common.findings import Place
from ...guests.rules import guests
from ...inventory.design import design_warning
from ...inventory.inventory import Inventory
from ...network.rules import addresses
from ..declared import DeclaredState, index_interfaces

# A bridge and a tag
BridgeVlan = tuple[str, int]


def taken(inventory: Inventory) -> Iterator[Finding]:
    """Guests count wherever they are now, because they can move to any node."""
    for host in inventory:
        interfaces = index_interfaces(map(dict, addresses.interfaces(host)))
        for name, bridge, tag in vlans.list_taken(interfaces):
            users = inventory.once("users of VLANs", (), lambda: _users(inventory)).get((bridge, tag))
            if not users:
                continue
            if vlans.is_aware(interfaces[bridge]):
                problem = f"takes all frames of VLAN {tag} before {bridge} sees them, which cuts off {some(users)}"
                hint = f"Use {bridge}.{tag} instead"
            else:
                problem = f"Proxmox needs VLAN {tag} of this device for {some(users)}, so they or the node lose it"
                hint = f"Set bridge_vlan_aware on {bridge}, and use {bridge}.{tag} instead"
            yield design_warning("vlan-taken", Place(host.name, f"{addresses.INTERFACES}[{name}]"), problem, hint)


def _users(inventory: Inventory) -> dict[BridgeVlan, list[str]]:
    first = next(iter(inventory))
    items, _places = guests.declared(first)
    state = DeclaredState(inventory, first, items)
    found: dict[BridgeVlan, list[str]] = {}

    def add(user: str, network: Mapping[str, object]) -> None:
        for tag in vlans.of_guest(network):
            found.setdefault((str(network.get("bridge")), tag), []).append(user)

    for vmid in items:
        guest = find_equipment(state, vmid)
        for nic in guest.list_nics() if guest else ():
            add(f"guest {vmid}", nic.keys)
    zones = state.items(Zone)
    for name, vnet in state.items(Vnet).items():
        zone = zones.get(vnet.get("zone", ""), {})
        if zone.get("type") == "vlan":
            add(f"VNet {name}", {"bridge": zone.get("bridge"), "tag": vnet.get("tag")})
        elif zone.get("type") == "qinq" and zone.get("vlan_protocol") != "802.1ad":
            add(f"VNet {name}", zone)
    return {key: list(dict.fromkeys(users)) for key, users in found.items()}


RULES = (taken,)
