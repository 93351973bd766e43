# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What fabrics and their nodes require of each other (sdn/fabric/mod.rs of proxmox-ve-config). Pure."""

from __future__ import annotations

import ipaddress
import itertools
import re
from collections.abc import Iterator, Mapping

from ..core.findings import Finding
from .common import Row
from .fabric_values import area_number
from .fabrics import entries

Items = Mapping[str, Row]

PREFIXES = {"ip": "ip_prefix", "ip6": "ip6_prefix"}
# By the kind of a node: the options that it requires, those that it may have besides addresses, the keys of its interfaces
_KINDS = {
    "openfabric": ("", "interfaces", "name ip ip6 hello_multiplier"),
    "ospf": ("", "interfaces", "name ip network_type"),
    "bgp": ("asn", "interfaces", "name"),
    "wireguard": ("", "interfaces endpoint allowed_ips peers", "name ip ip6 listen_port ip6_ll"),
    "external": ("endpoint public_key", "role allowed_ips", ""),
}
_WIREGUARD_NAME = re.compile(r"[a-zA-Z0-9][a-zA-Z0-9-]{0,6}[a-zA-Z0-9]?")


def problems(fabrics: Items, nodes: Items) -> Iterator[tuple[str, str, Finding]]:
    """List and identity of an item, and what is wrong with it. Of two that conflict, the later one is named."""
    for (other, first), (key, second) in itertools.combinations(fabrics.items(), 2):
        yield from (("fabrics", key, finding) for finding in _conflicts(second, other, first))
    taken: dict[tuple[str, ...], str] = {}
    for key, node in nodes.items():
        fabric = fabrics.get(node["fabric_id"], {})
        # an inventory may list only a part of an existing fabric
        if fabric.get("protocol") not in _KINDS:
            continue
        found = [*_settings(node, fabric["protocol"]), *addresses(node, fabric), *_peers(node, nodes)]
        for option, claim, what in _claims(node, fabric["protocol"]):
            if claim in taken:
                found.append(Finding(option, f"{what} is already used by fabric node '{taken[claim]}'"))
            taken.setdefault(claim, key)
        yield from (("fabric_nodes", key, finding) for finding in found)


def _conflicts(fabric: Row, name: str, other: Row) -> Iterator[Finding]:
    for option in PREFIXES.values():
        own, theirs = fabric.get(option), other.get(option)
        if own and theirs and ipaddress.ip_network(own).overlaps(ipaddress.ip_network(theirs)):
            yield Finding(option, f"{own} overlaps {theirs} of fabric '{name}'")
    if fabric.get("area") and other.get("area") and area_number(fabric["area"]) == area_number(other["area"]):
        yield Finding("area", f"{fabric['area']} is already used by fabric '{name}'")


def addresses(node: Row, fabric: Row) -> Iterator[Finding]:
    """A node has an address in each network of its fabric, and no other."""
    for option, prefix in PREFIXES.items():
        address, network = node.get(option), fabric.get(prefix)
        if network and not address:
            yield Finding(option, f"required, because fabric '{fabric['id']}' has an {prefix}")
        elif address and not network:
            yield Finding(option, f"fabric '{fabric['id']}' has no {prefix}")
        elif address and network and ipaddress.ip_address(address) not in ipaddress.ip_network(network):
            yield Finding(option, f"{address} is not in {network}")


def _settings(node: Row, protocol: str) -> Iterator[Finding]:
    external = protocol == "wireguard" and node.get("role") == "external"
    required, optional, keys = (text.split() for text in _KINDS["external" if external else protocol])
    what = "an external peer" if external else f"a node of a fabric with protocol {protocol}"
    given = {option for option, value in node.items() if (option, value) != ("role", "internal")}
    yield from (Finding(option, f"required for {what}") for option in required if option not in given)
    for option in sorted(given - {"fabric_id", "node_id", *PREFIXES, *required, *optional}):
        yield Finding(option, f"not an option of {what}")
    if external and not re.search(r"(?:^[^:]+|\]):\d+$", node.get("endpoint", "host:1")):
        yield Finding("endpoint", "requires a port for an external peer, such as vpn.example.org:51820")
    for one in entries(node, "interfaces") if keys else ():
        place = f"interfaces[{one['name']}]"
        yield from (Finding(f"{place}.{key}", f"not supported by {protocol}") for key in one if key not in keys)
        if protocol == "wireguard" and "listen_port" not in one:
            yield Finding(f"{place}.listen_port", "required for wireguard")
        if protocol == "wireguard" and not _WIREGUARD_NAME.fullmatch(one["name"]):
            yield Finding(f"{place}.name", "expected at most 8 letters, digits and '-' for wireguard")


def _peers(node: Row, nodes: Items) -> Iterator[Finding]:
    for peer in entries(node, "peers"):
        if peer["iface"] not in _names(node):
            yield Finding("peers", f"this node has no interface {peer['iface']}")
        other = nodes.get(f"{node['fabric_id']} {peer['node']}")
        if other is None:
            continue
        if other.get("role") == "external":
            if "node_iface" in peer:
                yield Finding("peers", f"'{peer['node']}' is external, so it takes no node_iface")
        elif "node_iface" not in peer:
            yield Finding("peers", f"node_iface is required for '{peer['node']}', which is not external")
        elif peer["node_iface"] not in _names(other):
            yield Finding("peers", f"'{peer['node']}' has no interface {peer['node_iface']}")


def _names(node: Row) -> set[str]:
    return {one["name"] for one in entries(node, "interfaces")}


def _claims(node: Row, protocol: str) -> Iterator[tuple[str, tuple[str, ...], str]]:
    """Option, scope and name of what must be unique. A routing protocol may run over a WireGuard interface."""
    for option in PREFIXES:
        if address := node.get(option):
            yield option, ("address", node["fabric_id"], address), address
    layer = "tunnel" if protocol == "wireguard" else "routing"
    for one in entries(node, "interfaces"):
        yield "interfaces", (layer, node["node_id"], one["name"]), one["name"]
        if protocol != "wireguard":
            continue
        if port := one.get("listen_port"):
            yield "interfaces", ("port", node["node_id"], str(port)), f"port {port}"
        for address in filter(None, map(one.get, PREFIXES)):
            yield "interfaces", ("tunnel address", node["fabric_id"], address), address
