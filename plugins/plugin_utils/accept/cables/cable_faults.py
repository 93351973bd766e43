# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Faults of single cables: no link, the wrong socket, or a bond member that the switch does not aggregate."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from itertools import combinations

from ..model import Data, Finding, Node, Rack
from .arrivals import Arrivals, Place
from .segments import Segment
from .wiring import Wiring

# A finding, and the ports that it explains
Explained = tuple[Finding, list[Place]]


def find(rack: Rack, segments: list[Segment], arrivals: Arrivals) -> Iterator[Explained]:
    """One finding for each port at most: the first explains the others."""
    explained: set[Place] = set()
    found = (
        *(one for node in rack.nodes for one in _unplugged(node, arrivals)),
        *_misplugged(segments, arrivals),
        *_crossed(rack, arrivals),
        *(one for node in rack.nodes for one in _outside(node, arrivals)),
    )
    for finding, places in found:
        if explained.isdisjoint(places):
            explained.update(places)
            yield finding, places


def _finding(arrivals: Arrivals, places: list[Place], check: str, *texts: str) -> Explained:
    subject = " and ".join(map(arrivals.title, places))
    return Finding(f"{'/'.join(places[0])}/{check}", subject, *texts), places


def _unplugged(node: Node, arrivals: Arrivals) -> Iterator[Explained]:
    for nic, port in Wiring(node).used().items():
        place, bond = (node.name, nic), node.seen["bonds"].get(port.uplink)
        if nic not in node.seen["nics"]:
            cause = "The card is missing, or its ports have new names"
            yield _finding(arrivals, [place], "link", "the node has no such NIC", "", "", cause)
        elif not node.seen["nics"][nic]["carrier"]:
            cause = "The cable is loose, or the NIC or the switch port is turned off"
            yield _finding(arrivals, [place], "link", "no link", "", "", cause)
        elif bond and nic not in bond["members"]:
            cause = "The configuration has not been applied"
            yield _finding(arrivals, [place], "bond", f"not a member of {port.uplink}", "", "", cause)


def _misplugged(segments: list[Segment], arrivals: Arrivals) -> Iterator[Explained]:
    """Ports that reach nobody in their own networks, but the ports of other nodes in another one."""
    own: dict[Place, set[int]] = {}
    for number, segment in enumerate(segments):
        for node, nic, _vlan in sorted(segment.wires):
            if node in arrivals.nodes:
                own.setdefault((node, nic), set()).add(number)
    mute = [place for place, numbers in own.items() if not any(arrivals.sizes[one, place] for one in numbers)]
    landed: dict[Place, set[int]] = {}
    for place in mute:
        others = [other for other in arrivals.strays[place] if other in own and other not in mute]
        if numbers := {number for other in others for number in own[other]} - own[place]:
            landed[place] = numbers
    for place, numbers in landed.items():
        names = ", ".join(segments[number].title for number in sorted(numbers))
        wanted = ", ".join(segments[number].title for number in sorted(own[place]))
        # the other cable may be in a port that lets nothing pass
        twins = [one for one in mute if own[one] & numbers and (one not in landed or landed[one] & own[place])]
        if twin := next((one for one in twins if one[0] == place[0]), None) or (twins[0] if len(twins) == 1 else None):
            measured = f"{place[1]} is in {names}"
            yield _finding(
                arrivals, sorted([place, twin]), "swapped", "the cables are swapped", measured, wanted, "Exchange them"
            )
        else:
            cause = "The cable is in the wrong switch port, or that port has the wrong untagged VLAN"
            yield _finding(arrivals, [place], "network", "in the wrong network", names, wanted, cause)


def _split(rack: Rack) -> Iterator[tuple[str, Data]]:
    for node in rack.nodes:
        for bond in node.seen["bonds"].values():
            if len(_partners(bond)) > 1:
                yield node.name, bond


def _partners(bond: Data) -> set[str]:
    return {one["partner"] for one in bond["members"].values() if one["partner"]}


def _crossed(rack: Rack, arrivals: Arrivals) -> Iterator[Explained]:
    """Two bonds that each have a leg in the other's group. Nothing tells which group was meant for which."""
    for (first, one), (second, other) in combinations(_split(rack), 2):
        if _partners(one) == _partners(other):
            places = [(node, nic) for node, bond in ((first, one), (second, other)) for nic in bond["members"]]
            measured = f"both reach {' and '.join(sorted(_partners(one)))}"
            cause = "Exchange one cable of each"
            yield _finding(
                arrivals, places, "swapped", "two bonds have swapped cables", measured, "one group each", cause
            )


def _outside(node: Node, arrivals: Arrivals) -> Iterator[Explained]:
    for name, bond in node.seen["bonds"].items():
        members = bond["members"]
        if not bond["lacp"]:
            continue
        if not _partners(bond):
            places = [(node.name, nic) for nic, one in members.items() if one["up"]]
            cause = "The switch ports are in no group, or in a static one"
            if places:
                yield _finding(arrivals, places, "lacp", f"{name} has no LACP partner", "no answer", "a group", cause)
            continue
        working = Counter(one["partner"] for one in members.values() if one["works"])
        partner = next(iter(working), None)
        for nic, one in members.items():
            if one["works"]:
                continue
            if not one["partner"]:
                measured, cause = "no LACP partner", "The switch port is not in the LACP group"
            elif partner and one["partner"] != partner:
                measured = f"partner {one['partner']}"
                cause = "The switch port is in another group, or the two switches are not one MLAG pair"
            else:
                measured = "a partner, but no traffic"
                cause = "The switch has suspended the port, or its speed differs from that of the others"
            expected = f"partner {partner}" if partner else "collecting and distributing"
            yield _finding(
                arrivals, [(node.name, nic)], "lacp", f"not in the aggregator of {name}", measured, expected, cause
            )
