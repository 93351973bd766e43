# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whom to blame for frames that did not pass: one port, a whole network, or the way between some nodes."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass

from ..model import Data, Finding, Rack, some
from .arrivals import Arrivals, Place
from .segments import Segment

# In a grid, where a space stands for no test
PASSES, SHORT, PARTLY, LOST = ".", "m", "p", "x"
_HEADER = 18


@dataclass(frozen=True)
class Loss:
    """C(size): the largest frame of the port that has arrived anywhere, 0 if none has."""

    place: Place
    what: str
    size: int
    mtu: int


@dataclass(frozen=True)
class Barrier:
    """Frames of the C(senders) pass up to C(size) only. Without C(receivers), that holds for all of them."""

    segment: Segment
    senders: tuple[Place, ...]
    receivers: tuple[Place, ...]
    size: int
    expected: int


class Passage:
    """Of one segment. C(excused): ports with a known fault, which neither count as senders nor as witnesses."""

    def __init__(
        self, rack: Rack, number: int, segment: Segment, arrivals: Arrivals, excused: Collection[Place]
    ) -> None:
        self.number, self.segment, self.arrivals = number, segment, arrivals
        self.seen = {node.name: node.seen for node in rack.nodes}
        self.ports = {
            node: [(node, one.nic) for one in own] for node, own in segment.ports.items() if node in arrivals.nodes
        }
        places = [place for own in self.ports.values() for place in own]
        usable = [place for place in places if place not in excused]
        self.senders = usable if len({node for node, _nic in usable}) > 1 else []
        self.sizes = {place: arrivals.sizes[number, place] for place in places}
        self.best = {place: max(self.sizes[place].values(), default=0) for place in self.senders}
        self.largest = max(self.best.values(), default=0)
        self.good = [place for place, size in self.best.items() if size == self.largest]
        # cables lead from node to node
        self.is_mesh = any(
            len({port.uplink for port in own}) > 1 or self._bond(node).get("broadcast")
            for node, own in segment.ports.items()
        )

    def _bond(self, node: str) -> Data:
        bond: Data = self.seen[node]["bonds"].get(self.segment.ports[node][0].uplink, {})
        return bond

    def _size(self, sender: Place, receivers: Collection[Place]) -> int:
        return max((self.sizes[sender].get(one, 0) for one in receivers), default=0)

    def losses(self) -> Iterator[Loss]:
        """Of ports that do worse than the best one."""
        for node, nic in (place for place, size in self.best.items() if size < self.largest):
            vlan = {port.nic: port.vlan for port in self.segment.ports[node]}[nic]
            what = f"VLAN {vlan}" if vlan else self.segment.title
            yield Loss((node, nic), what, self.best[node, nic], self.segment.mtu)

    def barriers(self) -> Iterator[Barrier]:
        if self.senders and self.largest < self.segment.mtu:
            yield Barrier(self.segment, tuple(self.senders), (), self.largest, self.segment.mtu)
        elif self.is_mesh:
            yield from self._islands()
        else:
            yield from self._partitions()

    def _receivers(self) -> Iterator[list[Place]]:
        """The switch picks one member of a group, but each member on standby has to get everything.

        A node with a faulty port may miss frames because of that one.
        """
        for node, own in self.ports.items():
            if all(place in self.good for place in own):
                yield from ([place] for place in own) if self._bond(node).get("standby") else [own]

    def _partitions(self) -> Iterator[Barrier]:
        """Between ports that work for some nodes."""
        missed: dict[tuple[Place, ...], list[Place]] = {}
        sizes: list[int] = []
        for own in self._receivers():
            lost = {
                one: size for one in self.good if one[0] != own[0][0] and (size := self._size(one, own)) < self.largest
            }
            if lost:
                missed.setdefault(tuple(lost), []).extend(own)
                sizes += lost.values()
        told: set[frozenset[str]] = set()
        for senders, receivers in missed.items():
            # the other direction is the same fault
            if (involved := frozenset(node for node, _nic in (*senders, *receivers))) not in told:
                told.add(involved)
                yield Barrier(self.segment, senders, tuple(receivers), min(sizes), self.largest)

    def _islands(self) -> Iterator[Barrier]:
        """Each port of a mesh leads to one node, and together they have to connect all."""
        if len(self.good) < len(self.sizes):
            return
        reached = list(self.ports)[:1]
        for node in reached:
            peers = dict.fromkeys(peer for place in self.ports[node] for peer, _nic in self.sizes[place])
            reached += [peer for peer in peers if peer in self.ports and peer not in reached]
        if apart := tuple(place for place in self.good if place[0] not in reached):
            yield Barrier(self.segment, apart, tuple(one for one in self.good if one not in apart), 0, self.largest)

    def misrouted(self) -> Iterator[Finding]:
        """Cables of a mesh that lead to another node than the routes say."""
        owners = {address: node for node, address in self.segment.addresses.items() if node in self.ports}
        for node in self.ports if self.is_mesh else ():
            wrong = {}
            for address, nic in self.seen[node]["routes"].items():
                peers = sorted({peer for peer, _nic in self.sizes.get((node, nic), ())})
                if address in owners and peers and owners[address] not in peers:
                    wrong[node, nic] = (f"{nic} leads to {some(peers)}", owners[address])
            if wrong:
                yield Finding(
                    f"{node}/{self.segment.name}/route",
                    " and ".join(map(self.arrivals.title, wrong)),
                    f"the cables of {self.segment.title} do not follow its routes",
                    ", ".join(found for found, _wanted in wrong.values()),
                    ", ".join(wanted for _found, wanted in wrong.values()),
                    "The cables are swapped",
                )

    def grid(self, partly: Collection[tuple[str, str]]) -> Data:
        """A row for each sender, with the worst of its ports, or in a mesh the best.

        C(partly): the pairs of nodes between which some of the frames are lost.
        """
        nodes = list(self.segment.ports)

        def cell(sender: str, receiver: str) -> str:
            if sender == receiver or sender not in self.ports or receiver not in self.ports:
                return " "
            sizes = [self._size(place, self.ports[receiver]) for place in self.ports[sender]]
            size = max(sizes) if self.is_mesh else min(sizes)
            if size >= self.segment.mtu and (sender, receiver) in partly:
                return PARTLY
            return PASSES if size >= self.segment.mtu else SHORT if size else LOST

        rows = ["".join(cell(sender, receiver) for receiver in nodes) for sender in nodes]
        lossy = not {SHORT, PARTLY, LOST}.isdisjoint("".join(rows))
        return {"title": self.segment.title, "mtu": self.segment.mtu, "nodes": nodes, "rows": rows, "lossy": lossy}


def of_barriers(barriers: list[Barrier], arrivals: Arrivals) -> Iterator[Finding]:
    """One finding for all VLANs with the same barrier. VLANs that pass nowhere are each a fault of their own."""
    alike: dict[object, list[Barrier]] = {}
    for one in barriers:
        alone = one.segment.name if not (one.size or one.receivers) else None
        alike.setdefault((one.senders, one.receivers, one.size, one.expected, alone), []).append(one)
    for first, *others in alike.values():
        titles = some([one.segment.title for one in (first, *others)])
        name = first.segment.ports[first.senders[0][0]][0].uplink if others else first.segment.name
        senders = some([arrivals.title(place) for place in first.senders])
        measured, expected = f"{first.size} bytes" if first.size else "no frame", f"{first.expected} bytes"
        if first.receivers:
            cause = f"A link between the switches {'has a smaller MTU' if first.size else 'is down, or lacks the VLAN'}"
            subject, problem = (
                some([arrivals.title(one) for one in first.receivers]),
                f"frames in {titles} do not arrive from {senders}",
            )
            yield Finding(f"{first.receivers[0][0]}/{name}/reach", subject, problem, measured, expected, cause)
        elif first.size:
            cause = f"The switches have a smaller MTU, or all of these ports but those of one node do: {senders}"
            yield Finding(f"all/{name}/mtu", titles, "large frames do not pass", measured, expected, cause)
        else:
            cause = f"The switches lack it, or all of these ports but those of one node do: {senders}"
            yield Finding(f"all/{name}/vlan", titles, "does not pass between any nodes", measured, "all", cause)


def of_ports(losses: list[Loss], arrivals: Arrivals) -> Iterator[Finding]:
    """One finding for all VLANs that a port lacks, and one for its MTU."""
    for place in dict.fromkeys(one.place for one in losses):
        name, title = "/".join(place), arrivals.title(place)
        if lost := [one for one in losses if one.place == place and not one.size]:
            problem = f"{some([one.what for one in lost])} {'does' if len(lost) == 1 else 'do'} not pass"
            cause = "The switch port lacks the VLAN, or has it without a tag where the node sends one, or the reverse"
            yield Finding(f"{name}/vlan", title, problem, "no frame", "all", cause)
        if short := [one for one in losses if one.place == place and one.size]:
            size, mtu = min(one.size for one in short), max(one.mtu for one in short)
            problem = f"large frames do not pass in {some([one.what for one in short])}"
            cause = f"The MTU of the switch port is too small. If the switch counts headers, it needs {mtu + _HEADER}"
            yield Finding(f"{name}/mtu", title, problem, f"{size} bytes", str(mtu), cause)
