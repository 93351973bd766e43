# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whom to blame for frames that did not pass: one port, a whole network, or the way between some nodes."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass

from .hearing import Hearing, Place
from .model import Data, Finding, Rack, some
from .segments import Segment

# In a grid, where a space stands for no test
PASSES, SHORT, LOST = ".", "m", "x"
_HEADER = 18


@dataclass(frozen=True)
class Loss:
    """C(size): the largest frame of the port that has arrived anywhere, 0 if none has."""

    place: Place
    what: str
    size: int
    mtu: int


class Passage:
    """Of one segment. C(excused): ports with a known fault, which neither count as senders nor as witnesses."""

    def __init__(self, number: int, segment: Segment, hearing: Hearing, excused: Collection[Place]) -> None:
        self.number, self.segment, self.hearing = number, segment, hearing
        self.places = [
            (node, port.nic) for node, ports in segment.ports.items() for port in ports if node in hearing.nodes
        ]
        usable = [place for place in self.places if place not in excused]
        self.senders = usable if len({node for node, _nic in usable}) > 1 else []
        self.best = {place: max(self._sizes(place).values(), default=0) for place in self.senders}

    def _sizes(self, place: Place) -> dict[str, int]:
        return self.hearing.sizes[self.number, place]

    @property
    def largest(self) -> int:
        return max(self.best.values(), default=0)

    def losses(self) -> Iterator[Loss]:
        """Of ports that do worse than the best one."""
        for node, nic in (place for place, size in self.best.items() if size < self.largest):
            vlan = next(port.vlan for port in self.segment.ports[node] if port.nic == nic)
            what = f"VLAN {vlan}" if vlan else self.segment.title
            yield Loss((node, nic), what, self.best[node, nic], self.segment.mtu)

    def findings(self, is_mesh: bool) -> Iterator[Finding]:
        name, title, mtu = self.segment.name, self.segment.title, self.segment.mtu
        ports = some([self.hearing.title(place) for place in self.senders])
        if self.senders and not self.largest:
            cause = f"The switches lack it, or all of these ports but those of one node do: {ports}"
            yield Finding(f"all/{name}/vlan", title, "does not pass between any nodes", "no frame", "all", cause)
        elif self.senders and self.largest < mtu:
            cause = f"The switches have a smaller MTU, or all of these ports but those of one node do: {ports}"
            yield Finding(
                f"all/{name}/mtu", title, "large frames do not pass", f"{self.largest} bytes", str(mtu), cause
            )
        elif not is_mesh:
            yield from self._partitions()

    def _partitions(self) -> Iterator[Finding]:
        """Between ports that work for some nodes. A node with a faulty port may miss frames because of that one."""
        good = [place for place, size in self.best.items() if size == self.largest]
        faulty = {node for node, nic in self.places if (node, nic) not in good}
        missed: dict[tuple[Place, ...], list[str]] = {}
        for node in dict.fromkeys(node for node, _nic in good if node not in faulty):
            if lost := tuple(one for one in good if one[0] != node and self._sizes(one).get(node, 0) < self.largest):
                missed.setdefault(lost, []).append(node)
        told: set[frozenset[str]] = set()
        for lost, nodes in missed.items():
            # the other direction is the same fault
            if (involved := frozenset([*nodes, *(node for node, _nic in lost)])) in told:
                continue
            told.add(involved)
            size = min(self._sizes(one).get(node, 0) for one in lost for node in nodes)
            yield Finding(
                f"{nodes[0]}/{self.segment.name}/reach",
                some([self.hearing.title(place) for place in good if place[0] in nodes]),
                f"{self.segment.title} does not arrive from {some([self.hearing.title(one) for one in lost])}",
                f"{size} bytes" if size else "no frame",
                f"{self.largest} bytes",
                f"A link between the switches {'has a smaller MTU' if size else 'lacks the VLAN'}",
            )

    def grid(self, is_mesh: bool) -> Data:
        """A row for each sender, with the worst of its ports. In a mesh, each port only leads to one node."""
        nodes = list(self.segment.ports)

        def cell(sender: str, receiver: str) -> str:
            sizes = [self._sizes(place).get(receiver, 0) for place in self.places if place[0] == sender]
            if sender == receiver or not sizes or receiver not in self.hearing.nodes:
                return " "
            size = max(sizes) if is_mesh else min(sizes)
            return PASSES if size >= self.segment.mtu else SHORT if size else LOST

        rows = ["".join(cell(sender, receiver) for receiver in nodes) for sender in nodes]
        lossy = not {SHORT, LOST}.isdisjoint("".join(rows))
        return {"title": self.segment.title, "mtu": self.segment.mtu, "nodes": nodes, "rows": rows, "lossy": lossy}


def is_mesh(rack: Rack, segment: Segment) -> bool:
    """Whether cables lead from node to node."""
    bonds = {node.name: node.seen["bonds"] for node in rack.nodes}
    return any(
        len({port.uplink for port in ports}) > 1 or bonds[node].get(ports[0].uplink, {}).get("broadcast")
        for node, ports in segment.ports.items()
    )


def of_ports(losses: list[Loss], hearing: Hearing) -> Iterator[Finding]:
    """One finding for all VLANs that a port lacks, and one for its MTU."""
    for place in dict.fromkeys(one.place for one in losses):
        name, title = "/".join(place), hearing.title(place)
        if lost := [one for one in losses if one.place == place and not one.size]:
            problem = f"{some([one.what for one in lost])} {'does' if len(lost) == 1 else 'do'} not pass"
            cause = "The switch port lacks the VLAN, or has it without a tag where the node sends one, or the reverse"
            yield Finding(f"{name}/vlan", title, problem, "no frame", "all", cause)
        if short := [one for one in losses if one.place == place and one.size]:
            size, mtu = min(one.size for one in short), max(one.mtu for one in short)
            problem = f"large frames do not pass in {some([one.what for one in short])}"
            cause = f"The MTU of the switch port is too small. If the switch counts headers, it needs {mtu + _HEADER}"
            yield Finding(f"{name}/mtu", title, problem, f"{size} bytes", str(mtu), cause)
