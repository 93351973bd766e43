# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""List the addresses to ping after a network change."""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils.interfaces import terms
from ...module_utils.network.interfaces.address_checks import addresses, destinations

Interfaces = Sequence[Mapping[str, Any]]


@dataclass(frozen=True)
class Peer:
    """A host of the run. C(interfaces): those that it is to have. C(addresses), and C(mtus) by address: those that it has."""

    interfaces: Interfaces
    addresses: Sequence[str]
    mtus: Mapping[str, int]
    member: bool


@dataclass(frozen=True)
class Ping:
    """C(what): the owner of the address, for messages."""

    what: str
    address: str
    interface: str
    mtu: int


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


def required_pings(
    host: str, peers: Mapping[str, Peer], networks: Mapping[str, Any], *, one_by_one: bool, gateways: bool
) -> list[Ping]:
    """C(peers): all hosts in the order of the run, including C(host).

    C(one_by_one): the host changes after the peers before it. Otherwise, it changes before the members of the cluster.
    """
    own, order = peers[host].interfaces, list(peers)
    pings: dict[tuple[str, str], Ping] = {}
    for item in own:
        device = str(item["name"]).partition(":")[0]
        found = addresses(item)
        for key in ("gateway", "gateway6") if gateways else ():
            if item.get(key):
                network = next((one.network for one in found), None)
                # routers are not managed here: more than 1500 is only expected if the network declares it
                mtu = min(_mtu(item, own, networks, network), _declared(networks, network) or 1500)
                pings[(device, item[key])] = Ping("the gateway", item[key], device, mtu)
        for address in found if not _alone(item, own, networks) else ():
            mtu = _mtu(item, own, networks, address.network)
            for name, peer in peers.items():
                if name == host:
                    continue
                later = order.index(name) > order.index(host) if one_by_one else peer.member
                for theirs, their_mtu in _of(_in_vrf_of(item, own, peer.interfaces), networks, address.network):
                    if (later and theirs not in peer.addresses) or _elsewhere(theirs, address, item, own):
                        continue
                    current = int(peer.mtus.get(theirs, 1500)) if later else their_mtu
                    pings[(device, theirs)] = Ping(name, theirs, device, min(mtu, their_mtu, current))
    return list(pings.values())


def _in_vrf_of(item: Mapping[str, Any], own: Interfaces, theirs: Interfaces) -> Interfaces:
    """Return the interfaces of a peer without the addresses in other VRFs, which may have the same subnets."""
    vrf = terms.vrf_of(item, {str(one["name"]): one for one in own})
    by_name = {str(one["name"]): one for one in theirs}
    return [one if terms.vrf_of(one, by_name) == vrf else {**one, "addresses": []} for one in theirs]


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
