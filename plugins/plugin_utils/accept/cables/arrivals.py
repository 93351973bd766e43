# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which frames of the stage C(cabling) have arrived where."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field

from ...common import switch_port
from ..model import Answers, Data, Rack, answer_to
from .segments import Segment
from .wiring import Wiring

# A node and its NIC
Place = tuple[str, str]


def numbered(rack: Rack) -> list[Place]:
    """The position of a port is its ID in the frames."""
    return [(node.name, nic) for node in rack.nodes for nic in Wiring(node).used() if nic in node.seen["nics"]]


@dataclass(frozen=True)
class Count:
    """The frames of one port that another has received in a segment, and from how many MAC addresses."""

    frames: int
    sources: int


@dataclass
class Arrivals:
    """C(nodes): those that have listened and sent. C(lldp): the switch ports.

    C(sizes): by number of the segment and sending port, the largest frame that each port of another node has got there.
    C(strays): for each port, the ports in other segments that have got its frames, or whose frames it has got.
    C(counts) has the keys of C(sizes). C(rounds): how often a port has sent each frame, unless it has failed to.
    C(overflows): the frames that a port has received, but its listener has missed.
    """

    nodes: set[str]
    lldp: dict[Place, str]
    sizes: dict[tuple[int, Place], dict[Place, int]]
    strays: dict[Place, set[Place]]
    counts: dict[tuple[int, Place], dict[Place, Count]] = field(default_factory=dict)
    rounds: dict[Place, int] = field(default_factory=dict)
    overflows: dict[Place, int] = field(default_factory=dict)

    @classmethod
    def of(cls, rack: Rack, segments: list[Segment], answers: Answers) -> Arrivals:
        found, places = cls(set(), {}, defaultdict(dict), defaultdict(set)), numbered(rack)
        wires = [one.wires for one in segments]
        for node in rack.nodes:
            collected = answer_to(answers, "collect", node.name)
            known = {nic: one["lldp"] for nic, one in node.seen["nics"].items() if one["lldp"]}
            for nic, one in {**known, **collected.get("lldp", {})}.items():
                found.lldp[node.name, nic] = switch_port.title(one)
            sent = answer_to(answers, "send", node.name)
            for nic, rounds in sent.get("rounds", {}).items():
                if nic not in sent["errors"]:
                    found.rounds[node.name, nic] = rounds
            if "heard" in collected and "errors" in sent:
                found.nodes.add(node.name)
            for row in collected.get("heard", ()):
                receiver = (node.name, row["nic"])
                found.overflows[receiver] = row.get("overflow", 0)
                for number, count in _senders(row).items():
                    if number < len(places):
                        found._note(places[number], receiver, row, count, wires)
        return found

    def _note(
        self,
        sender: Place,
        receiver: Place,
        row: Data,
        count: Count | None,
        wires: list[frozenset[tuple[str, str, int]]],
    ) -> None:
        if row["segment"] not in range(len(wires)):
            return
        if (*receiver, row["vlan"]) not in wires[row["segment"]]:
            self.strays[sender].add(receiver)
            self.strays[receiver].add(sender)
        elif sender[0] != receiver[0]:
            sizes = self.sizes[row["segment"], sender]
            sizes[receiver] = max(row["size"], sizes.get(receiver, 0))
            if count:
                self.counts.setdefault((row["segment"], sender), {})[receiver] = count

    def title(self, place: Place) -> str:
        return " ".join(place) + (f" ({self.lldp[place]})" if place in self.lldp else "")


def _senders(row: Data) -> dict[int, Count | None]:
    numbers = list(map(int, row["ports"].split()))
    if "counts" not in row:
        return dict.fromkeys(numbers)
    columns = zip(numbers, row["counts"].split(), row["sources"].split(), strict=True)
    return {number: Count(int(frames), int(sources)) for number, frames, sources in columns}
