# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is wrong with the network of a node before any frame is sent: interfaces, addresses and MTUs."""

from __future__ import annotations

import ipaddress
from collections import Counter
from collections.abc import Iterator

from ...module_utils.interfaces import terms
from .cables import segments
from .cables.cable_faults import Explained
from .cables.segments import Segment
from .cables.wiring import Wiring
from .model import Finding, Node, Rack, some

_INVENTORY = "Correct it in pve_network_interfaces"


def _own_mtu(wiring: Wiring, path: tuple[str, ...]) -> tuple[int, str]:
    """The smallest on the way to the NIC, and who has it."""
    return min(((wiring.mtu(name), name) for name in path if name in wiring.links), default=(1500, path[-1]))


def small_mtus(rack: Rack, tested: list[Segment]) -> Iterator[Explained]:
    """On the node, where no switch is to blame."""
    for node in rack.nodes:
        wiring, told = Wiring(node), set()
        for segment in tested:
            ports = segment.ports.get(node.name, [])
            mtu, name = min((_own_mtu(wiring, port.path) for port in ports), default=(segment.mtu, ""))
            if mtu < segment.mtu and name not in told:
                told.add(name)
                texts = (f"the MTU is too small for {segment.title}", str(mtu), str(segment.mtu), _INVENTORY)
                finding = Finding(f"{node.name}/{name}/mtu", f"{node.name} {name}", *texts)
                yield finding, [(node.name, port.nic) for port in ports]


def findings(rack: Rack) -> list[Finding]:
    """One for each ID."""
    found = (
        *(one for node in rack.nodes for one in _unapplied(node)),
        *(one for segment in segments.of_nodes(rack) for one in _addresses(segment)),
        *(one for segment in segments.of_guests(rack) for one in _of_guests(segment)),
    )
    first: dict[str, Finding] = {}
    for one in found:
        first.setdefault(one.id, one)
    return list(first.values())


def _unapplied(node: Node) -> Iterator[Finding]:
    links = {other: link for name, link in node.seen["links"].items() for other in (name, *link["altnames"])}
    present = {ipaddress.ip_interface(text).ip for link in links.values() for text in link["addresses"]}
    for one in node.declared:
        name, subject = one["name"].partition(":")[0], f"{node.name} {one['name']}"
        if one.get("autostart") is False or one.get("state") == "absent":
            continue
        addresses = terms.name_list(one.get("addresses"))
        if name not in links and not one.get("match") and (addresses or one.get("slaves") or one.get("bridge_ports")):
            problem = "the inventory has this interface, and the node has not"
            yield Finding(f"{node.name}/{name}/missing", subject, problem, cause="Run site.yml")
        elif lacking := [
            str(ip)
            for text in addresses
            if (ip := ipaddress.ip_interface(text).ip) not in present and not ip.is_link_local
        ]:
            cause = "The configuration has not been applied, or the interface has failed to start"
            yield Finding(
                f"{node.name}/{name}/address", subject, f"the node does not have {some(lacking)}", cause=cause
            )


def _addresses(segment: Segment) -> Iterator[Finding]:
    usual = Counter(segment.prefixes.values()).most_common(1)[0][0]
    owners: dict[str, str] = {}
    for node, address in segment.addresses.items():
        name, subject = f"{node}/{segment.name}/address", f"{node} {segment.ports[node][0].path[0]}"
        if owners.setdefault(address, node) != node:
            yield Finding(name, subject, f"{owners[address]} has {address}, too", cause=_INVENTORY)
        elif segment.prefixes[node] != usual:
            problem = f"its prefix in {segment.title} differs from that of the others"
            yield Finding(name, subject, problem, f"/{segment.prefixes[node]}", f"/{usual}", _INVENTORY)


def _of_guests(segment: Segment) -> Iterator[Finding]:
    for node, bridge in segment.unbridged.items():
        problem = "guests or VNets use this bridge, and the node has none"
        yield Finding(f"{node}/{bridge}/missing", f"{node} {bridge}", problem, cause="No such guest can move there")
    if not (segment.ports or segment.unbridged):
        problem = "a guest or VNet uses it, but no node carries it"
        yield Finding(f"all/{segment.name}/vlan", segment.title, problem, cause="Add it to bridge_vids")


def routed(rack: Rack) -> Iterator[Finding]:
    """Networks of the inventory in which several nodes have an address, but no subnet in common."""
    tested = [ipaddress.ip_address(address) for one in segments.of_nodes(rack) for address in one.addresses.values()]
    for name, declared in rack.networks.items():
        network = ipaddress.ip_network(declared["cidr"], strict=False)
        inside = [node for node in rack.nodes if _has_address(node, network)]
        if len(inside) > 1 and not any(address in network for address in tested):
            yield Finding(
                f"all/{name}/routed", f"network {name}", "not tested, because its nodes only meet through routers"
            )


def _has_address(node: Node, network: ipaddress.IPv4Network | ipaddress.IPv6Network) -> bool:
    return any(
        ipaddress.ip_interface(one).ip in network for link in node.seen["links"].values() for one in link["addresses"]
    )
