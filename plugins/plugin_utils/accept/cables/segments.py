# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which NICs of which nodes have to reach each other: in the networks of the nodes, and in those of guests and VNets."""

from __future__ import annotations

import ipaddress
import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field

from ....module_utils.definitions.kinds import parse_property_string
from ....module_utils.interfaces import terms
from ..model import Data, Node, Rack, cached
from .wiring import Port, Wiring

# A trunk with more is tested at its ends only
_TRUNK_VLANS = 64


@dataclass
class Segment:
    """By node: the C(ports), and the C(addresses) with their C(prefixes) in a network of the nodes."""

    name: str
    title: str
    mtu: int = 0
    ports: dict[str, list[Port]] = field(default_factory=dict)
    addresses: dict[str, str] = field(default_factory=dict)
    purposes: list[str] = field(default_factory=list)
    prefixes: dict[str, int] = field(default_factory=dict)
    # the nodes that lack the bridge of a guest, with its name
    unbridged: dict[str, str] = field(default_factory=dict)

    @property
    def wires(self) -> frozenset[tuple[str, str, int]]:
        return frozenset((node, port.nic, port.vlan) for node, ports in self.ports.items() for port in ports)


def _declared_mtu(node: Node, wiring: Wiring, interface: str) -> int:
    declared = next((one.get("mtu") for one in node.declared if one.get("name") == interface), None)
    return int(declared or wiring.mtu(interface))


def _settle_mtu(segment: Segment, rack: Rack, wirings: dict[str, Wiring]) -> None:
    """Unless the inventory states it, that of most nodes, and the larger one in a tie."""
    own = (node for node in rack.nodes if segment.ports.get(node.name))
    votes = Counter(_declared_mtu(node, wirings[node.name], segment.ports[node.name][0].path[0]) for node in own)
    segment.mtu = segment.mtu or max(votes, key=lambda mtu: (votes[mtu], mtu), default=1500)


@cached
def of_nodes(rack: Rack) -> list[Segment]:
    """The subnets in which several nodes have an address. One with a mistyped prefix belongs to that of the others."""
    declared = {ipaddress.ip_network(one["cidr"], strict=False): (name, one) for name, one in rack.networks.items()}
    wirings = {node.name: Wiring(node) for node in rack.nodes}
    present = [
        (node, ports, ipaddress.ip_interface(text))
        for node, wiring in wirings.items()
        for interface, text in _addresses(wiring)
        if (ports := wiring.ports(interface))
    ]
    users = Counter(network for _node, network in dict.fromkeys((node, one.network) for node, _ports, one in present))
    networks = sorted(users, key=lambda one: (-users[one], one not in declared))
    found: dict[object, Segment] = {}
    for node, ports, address in present:
        own = address.network
        network = own if users[own] > 1 else next(one for one in networks if address.ip in one)
        name, given = declared.get(network, (str(network), {}))
        new = Segment(
            name, f"network {name}", int(given.get("mtu") or 0), purposes=terms.name_list(given.get("purposes"))
        )
        segment = found.setdefault(network, new)
        if node not in segment.addresses or own == network:
            segment.addresses.setdefault(node, str(address.ip))
            segment.prefixes.setdefault(node, own.prefixlen)
            known = segment.ports.setdefault(node, [])
            known += [port for port in ports if port not in known]
    for segment in found.values():
        _settle_mtu(segment, rack, wirings)
    return [one for one in found.values() if len(one.ports) > 1]


def _addresses(wiring: Wiring) -> Iterator[tuple[str, str]]:
    """The configured ones first: keepalived may have added others."""
    for name, outline in wiring.outlines.items():
        configured = {text.partition("/")[0] for text in outline["addresses"]}
        present = wiring.links.get(name, {}).get("addresses", ())
        yield from ((name, one) for one in sorted(present, key=lambda one: one.partition("/")[0] not in configured))


def devices(items: list[Data]) -> Iterator[Data]:
    """The network devices in options of the modules vm and container."""
    for item in items:
        table = item.get("networks")
        for device in table.values() if isinstance(table, dict) else ():
            parsed = parse_property_string(device, "model") if isinstance(device, str) else device or {}
            yield {"node": item.get("node"), **{key: parsed.get(key) for key in ("bridge", "tag", "trunks")}}


def _tags(device: Data) -> Iterator[int]:
    yield int(device["tag"] or 0)
    for first, last in re.findall(r"(\d+)(?:-(\d+))?", str(device["trunks"] or "")):
        span = range(int(first), int(last or first) + 1)
        yield from span if len(span) <= _TRUNK_VLANS else ()


def _wanted(rack: Rack) -> Iterator[tuple[str, int, Data]]:
    """Bridge, VLAN and zone. The inventory goes before the cluster."""
    zones: dict[str, Data] = {}
    for zone in (*rack.cluster.get("zones", ()), *rack.zones):
        name = str(zone.get("zone"))
        zones[name] = {**zones.get(name, {}), **{key: value for key, value in zone.items() if value is not None}}
    for vnet in (*rack.cluster.get("vnets", ()), *rack.vnets):
        zone = zones.get(str(vnet.get("zone")), {})
        # in a zone of type qinq, the switches only see the outer tag
        tag = {"vlan": vnet.get("tag"), "qinq": zone.get("tag")}.get(zone.get("type", ""))
        if tag and zone.get("bridge") and zone.get("vlan_protocol") != "802.1ad":
            yield zone["bridge"], int(tag), zone
    attached = (*rack.cluster.get("attached", ()), *rack.attached)
    used = dict.fromkeys((one["bridge"], tag) for one in attached if one["bridge"] for tag in _tags(one))
    yield from ((bridge, tag, {}) for bridge, tag in used)
    # a new rack has no guests yet
    tags = {tag for _bridge, tag in used} | {
        int(one["tag"]) for one in (*rack.cluster.get("vnets", ()), *rack.vnets) if one.get("tag")
    }
    tags |= {vlan for one in of_nodes(rack) for _node, _nic, vlan in one.wires}
    for network in (one for one in rack.networks.values() if "guests" in terms.name_list(one.get("purposes"))):
        if network.get("vlan") and int(network["vlan"]) not in tags:
            yield rack.guest_bridge, int(network["vlan"]), {}


@cached
def of_guests(rack: Rack) -> list[Segment]:
    """A guest can move to any node whose bridge carries its VLAN. The segment may be left with fewer than two."""
    wirings = {node.name: Wiring(node) for node in rack.nodes}
    found: dict[tuple[str, int], Segment] = {}
    for bridge, vlan, zone in _wanted(rack):
        having = [one for one in wirings.values() if bridge in one.outlines]
        if not any(one.ports(bridge) for one in having) and (having or not zone):
            # a VNet, or a bridge that stays inside of its node
            continue
        names = (f"{bridge}.{vlan}", f"VLAN {vlan} on {bridge}") if vlan else (bridge, f"bridge {bridge}")
        segment = found.setdefault((bridge, vlan), Segment(*names))
        segment.mtu = max(segment.mtu, int(zone.get("mtu") or 0))
        only = re.split(r"[,; ]+", ",".join(terms.name_list(zone.get("nodes")))) if zone.get("nodes") else None
        for node in (one for one in rack.nodes if only is None or one.hostname in only):
            wiring = wirings[node.name]
            if bridge not in wiring.outlines:
                segment.unbridged[node.name] = bridge
            elif wiring.takes(bridge, vlan):
                segment.ports[node.name] = wiring.ports(bridge, vlan)
    for segment in found.values():
        segment.ports = {name: segment.ports[name] for name in rack.names if segment.ports.get(name)}
        _settle_mtu(segment, rack, wirings)
    return [found[key] for key in sorted(found)]


def distinct(segments: list[Segment]) -> list[Segment]:
    """Of those on the same NICs and VLAN, the first with the largest MTU."""
    found: dict[object, Segment] = {}
    for segment in (one for one in segments if len(one.ports) > 1):
        if segment.mtu > found.get(segment.wires, Segment("", "")).mtu:
            found[segment.wires] = segment
    return list(found.values())
