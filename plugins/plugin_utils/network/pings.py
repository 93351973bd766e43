# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""List the addresses to ping after a network change. The filter network_pings documents the arguments."""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils.network.interfaces.address_checks import addresses, destinations
from ...module_utils.node.interfaces import terms
from ..common.filters import switch

Interfaces = Sequence[Mapping[str, Any]]


def _declared(networks: Mapping[str, Any], network: Any) -> int | None:
    for declared in networks.values():
        if declared.get("mtu") and ipaddress.ip_network(declared["cidr"], strict=False) == network:
            return int(declared["mtu"])
    return None


def _mtu(item: Mapping[str, Any], interfaces: Interfaces, networks: Mapping[str, Any], network: Any) -> int:
    """The MTU of the interface, the declared network, or for a VLAN or alias the device below. The default is 1500."""
    if item.get("mtu"):
        return int(item["mtu"])
    if declared := _declared(networks, network):
        return declared
    parent = terms.parent_of(item)
    below = [one for one in interfaces if one["name"] == parent]
    return _mtu(below[0], interfaces, {}, network) if below and below[0]["name"] != item["name"] else 1500


def _alone(item: Mapping[str, Any], interfaces: Interfaces, networks: Mapping[str, Any]) -> bool:
    """Whether it is on a bridge without ports, and not in a declared network."""
    declared = [ipaddress.ip_network(one["cidr"], strict=False) for one in networks.values()]
    shared = any(address.network in declared for address in addresses(item))
    return not shared and terms.isolated(item, {str(one["name"]): one for one in interfaces})


def network_pings(
    wanted: Mapping[str, Interfaces],
    host: str,
    present: Mapping[str, Sequence[str]],
    networks: Mapping[str, Any] | None = None,
    one_by_one: bool = False,
    gateways: bool = True,
    mtus: Mapping[str, Mapping[str, int]] | None = None,
    members: Sequence[str] = (),
) -> list[dict[str, Any]]:
    own, networks = wanted[host], networks or {}
    one_by_one, gateways = switch(one_by_one, "one_by_one"), switch(gateways, "gateways")
    order = list(wanted)
    pings: dict[tuple[str, str], dict[str, Any]] = {}
    for item in own:
        device = str(item["name"]).partition(":")[0]
        found = addresses(item)
        for field in ("gateway", "gateway6") if gateways else ():
            if item.get(field):
                network = next((one.network for one in found), None)
                # routers are not managed here: more than 1500 is only expected if the network declares it
                mtu = min(_mtu(item, own, networks, network), _declared(networks, network) or 1500)
                pings[(device, item[field])] = _ping("the gateway", item[field], device, mtu)
        for address in found if not _alone(item, own, networks) else ():
            mtu = _mtu(item, own, networks, address.network)
            for peer in order:
                if peer == host:
                    continue
                later = order.index(peer) > order.index(host) if one_by_one else peer in members
                for theirs, their_mtu in _of(wanted[peer], networks, address.network):
                    if (later and theirs not in present.get(peer, ())) or _elsewhere(theirs, address, item, own):
                        continue
                    current = int((mtus or {}).get(peer, {}).get(theirs, 1500)) if later else their_mtu
                    pings[(device, theirs)] = _ping(peer, theirs, device, min(mtu, their_mtu, current))
    return list(pings.values())


def _elsewhere(peer: str, address: Any, item: Mapping[str, Any], interfaces: Interfaces) -> bool:
    """Whether a more specific route leads to the peer through another interface, as in a full mesh."""
    routed = [
        one["name"]
        for one in interfaces
        for to in destinations(one)
        if ipaddress.ip_address(peer) in to.network and to.network.prefixlen > address.network.prefixlen
    ]
    return bool(routed) and item["name"] not in routed


def _of(interfaces: Interfaces, networks: Mapping[str, Any], network: Any) -> list[tuple[str, int]]:
    """Addresses in a network, each with its MTU."""
    return [
        (str(address.ip), _mtu(item, interfaces, networks, network))
        for item in interfaces
        if not _alone(item, interfaces, networks)
        for address in addresses(item)
        if address.network == network
    ]


def _ping(what: str, address: str, interface: str, mtu: int) -> dict[str, Any]:
    return {"what": what, "address": address, "interface": interface, "mtu": mtu}
