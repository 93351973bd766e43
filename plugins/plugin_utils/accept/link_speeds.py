# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The speed of each link, against its networks, its card, its bond and its PCIe slot."""

from __future__ import annotations

import ipaddress
from collections import defaultdict
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field

from ...module_utils.interfaces import terms
from .cables import segments
from .cables.arrivals import Arrivals, Place
from .cables.wiring import Port, Wiring
from .model import Data, Finding, Limits, Node, Outcome, Rack, some

_STORAGE = {"storage", "ceph_public", "ceph_cluster"}
# These often have a slow switch on purpose
_LIGHT = {"management", "cluster"}
_SLOWER = "The cable, the transceiver or the switch port is slower"
_DECLARE = f"{_SLOWER}. If that is intended, set the speed of its network in pve_networks"


@dataclass
class Link:
    """A NIC with a carrier. C(declared): the highest speed of its networks. C(fastest): that of its bond's members.

    C(purposes): those of its networks that declare no speed.
    """

    place: Place
    nic: Data
    standby: bool = False
    fastest: int = 0
    declared: int = 0
    purposes: set[str] = field(default_factory=set)

    @property
    def speed(self) -> int:
        return int(self.nic["speed"] or 0)

    @property
    def supported(self) -> int:
        return int(self.nic.get("max_speed") or 0)


def _ports_of_network(rack: Rack, wiring: Wiring, network: Data) -> list[Port]:
    """Find them by the node's address in it, or else by the VLAN of its guests."""
    subnet, vlan = ipaddress.ip_network(network["cidr"], strict=False), int(network.get("vlan") or 0)
    found = []
    for name, link in wiring.links.items():
        if any(ipaddress.ip_interface(one).ip in subnet for one in link["addresses"]):
            found += wiring.ports(name)
    if found:
        return found
    if vlan:
        for segment in segments.of_guests(rack):
            found += [port for port in segment.ports.get(wiring.node.name, ()) if port.vlan == vlan]
    elif "guests" in terms.name_list(network.get("purposes")):
        found = wiring.ports(rack.guest_bridge)
    return found


def _links(rack: Rack, node: Node) -> list[Link]:
    wiring, found = Wiring(node), {}
    uplinks = defaultdict(list)
    for name, port in wiring.used().items():
        nic, bond = node.seen["nics"].get(name), node.seen["bonds"].get(port.uplink)
        if nic and nic["carrier"]:
            standby = bool(bond and bond["standby"] and bond["active"] != name)
            found[name] = Link((node.name, name), nic, standby)
            if bond:
                uplinks[port.uplink].append(found[name])
    for members in uplinks.values():
        for member in members:
            member.fastest = max(one.speed for one in members)
    for network in rack.networks.values():
        for port in _ports_of_network(rack, wiring, network):
            if link := found.get(port.nic):
                link.declared = max(link.declared, int(network.get("speed") or 0))
                if not network.get("speed"):
                    link.purposes.update(terms.name_list(network.get("purposes")))
    return list(found.values())


def _shortfall(link: Link, limits: Limits) -> tuple[str, str] | None:
    """Return the expected speed and the cause, if the link is too slow."""
    is_slow_spare = link.standby and 0 < link.supported < link.declared
    if link.declared and not is_slow_spare:
        if link.speed < link.declared:
            return f"{link.declared} as in pve_networks", _SLOWER
        if link.purposes <= _LIGHT:
            return None
    if link.speed < limits.link_mbit:
        return f"at least {limits.link_mbit:g}", _DECLARE
    if link.speed < (link.nic.get("common_speed") or 0):
        return (
            f"{link.nic['common_speed']}, which both ends offer",
            "The cable is damaged, too long or of a lower category",
        )
    is_light = link.purposes and link.purposes <= _LIGHT
    if link.supported < link.fastest and (link.standby or (is_light and link.supported)):
        # A slower card on purpose
        return None
    if link.speed < link.fastest:
        return f"{link.fastest} as on another member of its bond", f"{_SLOWER}, or the bond runs on its spare"
    if link.purposes & _STORAGE and link.speed < limits.storage_link_mbit <= link.supported:
        return f"at least {limits.storage_link_mbit:g} for storage", _DECLARE
    if not is_light and link.speed * limits.link_factor < link.supported:
        return f"at least {link.supported / limits.link_factor:g}", _DECLARE
    return None


def _has_narrow_slot(link: Link) -> bool:
    """A NIC inside of a chipset reports a narrow link that does not limit it, but also as its maximum."""
    slot, best = link.nic.get("pcie"), link.nic.get("max_pcie")
    return bool(slot and best and slot["mbit"] < best["mbit"])


def _findings(link: Link, title: str, limits: Limits) -> Iterator[Finding]:
    name = "/".join(link.place)
    if link.speed and (shortfall := _shortfall(link, limits)):
        measured = f"{link.speed} Mbit/s"
        if link.supported:
            measured += f" on a card for {link.supported}"
        yield Finding(f"{name}/speed", title, "the link is slow", measured, *shortfall)
    if link.nic.get("duplex") == "half":
        cause = "Only one end negotiates, or the cable is damaged"
        yield Finding(f"{name}/duplex", title, "wrong duplex mode", "half", "full", cause)
    if _has_narrow_slot(link) and link.nic["pcie"]["mbit"] < link.speed:
        slot, best = link.nic["pcie"], link.nic["max_pcie"]
        problem = f"its PCIe link carries only {slot['mbit']} of {link.speed} Mbit/s"
        cause = "Reseat the card, or move it to a faster slot"
        yield Finding(f"{name}/pcie", title, problem, slot["title"], best["title"], cause)


def _remarks(link: Link) -> Iterator[str]:
    if not link.speed:
        yield "The link speed could not be read"
    elif not link.supported:
        yield "The speeds that the card supports could not be read with ethtool"
    elif link.speed < link.supported and not link.declared:
        yield f"Links at {link.speed} Mbit/s on cards for {link.supported}"
    if _has_narrow_slot(link):
        yield f"PCIe {link.nic['pcie']['title']} on cards for {link.nic['max_pcie']['title']}"


def judge(rack: Rack, arrivals: Arrivals, excused: Collection[Place], outcome: Outcome) -> None:
    """C(excused): ports with another fault, such as a cable in the wrong switch."""
    remarks = defaultdict(list)
    for node in rack.nodes:
        for link in _links(rack, node):
            if link.place in excused:
                continue
            title = arrivals.title(link.place)
            outcome.findings += _findings(link, title, rack.settings.limits)
            if link.declared and not link.speed:
                problem = f"its speed could not be read, so the {link.declared} Mbit/s of pve_networks are not checked"
                outcome.gaps.append(Finding(f"{'/'.join(link.place)}/speed", title, problem))
            for remark in _remarks(link):
                remarks[remark].append(" ".join(link.place))
    for remark, names in remarks.items():
        outcome.notes.append(f"{remark}: {some(names)}.")
