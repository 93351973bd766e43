# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How many frames were due between each two ports, and how many of them were lost."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass

from ....module_utils.accept import frames
from .arrivals import Arrivals, Count, Place
from .lost_frames import Passage


@dataclass
class Path:
    """C(group): the receiver, and the other ports to which the switch might have sent these frames in its place."""

    segment: int
    sender: Place
    receiver: Place
    group: tuple[Place, ...]
    due: float
    received: float

    @property
    def lost(self) -> float:
        return max(self.due - self.received, 0)


def paths(passages: list[Passage], arrivals: Arrivals) -> list[Path]:
    """Leave out the ports with another fault, and the paths on which nothing passes: both have their own findings."""
    found: list[Path] = []
    for passage in passages:
        for group in _groups(passage):
            for sender in passage.good:
                found += _into_group(passage, sender, group)
    _credit_overflows(found, arrivals)
    return found


def _groups(passage: Passage) -> Iterator[tuple[Place, ...]]:
    for node in passage.ports:
        groups: dict[str, list[Place]] = {}
        for port in passage.segment.ports[node]:
            bond = passage.seen[node]["bonds"].get(port.uplink, {})
            gets_everything = bond.get("standby") or bond.get("broadcast")
            groups.setdefault(port.nic if gets_everything else port.uplink, []).append((node, port.nic))
        for group in groups.values():
            if set(group) <= set(passage.good):
                yield tuple(dict.fromkeys(group))


def _into_group(passage: Passage, sender: Place, group: tuple[Place, ...]) -> list[Path]:
    """Switches pick a member by the sender's address, so each is due all frames of the addresses that it has seen."""
    counts = passage.arrivals.counts.get((passage.number, sender), {})
    if sender not in passage.arrivals.rounds or counts.keys().isdisjoint(group):
        return []
    largest = max(passage.sizes[sender].get(place, 0) for place in group)
    sizes = sum(size <= largest for size in frames.sizes(passage.segment.mtu))
    sent = passage.arrivals.rounds[sender] * sizes
    per_address = sent / _addresses(passage, sender)
    found = []
    for place in group:
        count = counts.get(place, Count(0, 0))
        found.append(Path(passage.number, sender, place, group, count.sources * per_address, count.frames))
    due, received = sum(one.due for one in found), sum(one.received for one in found)
    if due < sent:
        # all frames of an address are missing
        min(found, key=lambda one: one.received).due += sent - due
    elif received <= sent < due:
        # this switch takes turns between the members
        for one in found:
            one.due = one.received
        min(found, key=lambda one: one.received).due += sent - received
    return [one for one in found if one.due]


def _addresses(passage: Passage, sender: Place) -> int:
    node, nic = sender
    for port in passage.segment.ports[node]:
        if port.nic == nic and port.bonded:
            return frames.ROUNDS
    return 1


def _credit_overflows(found: list[Path], arrivals: Arrivals) -> None:
    """Frames that a busy listener has missed did pass the cable. The kernel counts them, but not by sender."""
    lost: dict[tuple[Place, ...], float] = defaultdict(float)
    for path in found:
        lost[path.group] += path.lost
    for path in found:
        if path.lost:
            missed = sum(arrivals.overflows.get(place, 0) for place in path.group)
            path.received += path.lost * min(missed / lost[path.group], 1)
