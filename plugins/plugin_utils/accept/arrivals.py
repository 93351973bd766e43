# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which frames of the stage C(cabling) have arrived where."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass

from .model import Answers, Data, Rack, answer_to
from .segments import Segment
from .wiring import Wiring

# A node and its NIC
Place = tuple[str, str]


def numbered(rack: Rack) -> list[Place]:
    """The position of a port is its ID in the frames."""
    return [(node.name, nic) for node in rack.nodes for nic in Wiring(node).used() if nic in node.seen["nics"]]


@dataclass
class Arrivals:
    """C(nodes): those that have listened and sent. C(lldp): the switch ports.

    C(sizes): by number of the segment and sending port, the largest frame that each port of another node has got there.
    C(strays): for each port, the ports in other segments that have got its frames, or whose frames it has got.
    """

    nodes: set[str]
    lldp: dict[Place, str]
    sizes: dict[tuple[int, Place], dict[Place, int]]
    strays: dict[Place, set[Place]]

    @classmethod
    def of(cls, rack: Rack, segments: list[Segment], answers: Answers) -> Arrivals:
        found, places = cls(set(), {}, defaultdict(dict), defaultdict(set)), numbered(rack)
        wires = [one.wires for one in segments]
        for node in rack.nodes:
            collected = answer_to(answers, "collect", node.name)
            known = {nic: one["lldp"] for nic, one in node.seen["nics"].items() if one["lldp"]}
            for nic, one in {**known, **collected.get("lldp", {})}.items():
                found.lldp[node.name, nic] = f"{one['switch']} {_port(one)}"
            if "heard" in collected and "errors" in answer_to(answers, "send", node.name):
                found.nodes.add(node.name)
            for row in collected.get("heard", ()):
                for sender in (places[int(number)] for number in row["ports"].split() if int(number) < len(places)):
                    found._note(sender, (node.name, row["nic"]), row, wires)
        return found

    def _note(self, sender: Place, receiver: Place, row: Data, wires: list[frozenset[tuple[str, str, int]]]) -> None:
        if row["segment"] not in range(len(wires)):
            return
        if (*receiver, row["vlan"]) not in wires[row["segment"]]:
            self.strays[sender].add(receiver)
            self.strays[receiver].add(sender)
        elif sender[0] != receiver[0]:
            sizes = self.sizes[row["segment"], sender]
            sizes[receiver] = max(row["size"], sizes.get(receiver, 0))

    def title(self, place: Place) -> str:
        return " ".join(place) + (f" ({self.lldp[place]})" if place in self.lldp else "")


def _port(neighbour: Data) -> str:
    """Some switches name their ports by MAC address, and put the label into the description."""
    port = str(neighbour["port"])
    return str(neighbour.get("description") or port) if port.count(":") == 5 else port
