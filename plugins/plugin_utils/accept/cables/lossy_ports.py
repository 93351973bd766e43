# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which port to blame when only a part of the frames arrives."""

from __future__ import annotations

from dataclasses import dataclass, field

from ..model import Finding, Outcome, Series, some
from .arrivals import Arrivals, Place
from .frame_counts import Path

# Fewer lost frames may be chance, whatever their share
_CHANCE = 3
_CAUSE = (
    "Clean or replace the cable and its transceivers. "
    "If many ports lose frames, look at storm control and at the links between the switches"
)


@dataclass
class Direction:
    """All that a port sends, or all that it receives."""

    place: Place
    due: float = 0
    lost: float = 0
    peers: set[Place] = field(default_factory=set)

    @property
    def share(self) -> float:
        return self.lost / self.due


def _directions(paths: list[Path]) -> list[Direction]:
    """Return them with the worst first."""
    found: dict[tuple[Place, str], Direction] = {}
    for path in paths:
        for place, name, peer in ((path.sender, "outgoing", path.receiver), (path.receiver, "incoming", path.sender)):
            if (place, name) not in found:
                found[place, name] = Direction(place)
            direction = found[place, name]
            direction.due += path.due
            direction.lost += path.lost
            direction.peers.add(peer)
    return sorted(found.values(), key=lambda one: (one.share, one.lost), reverse=True)


def _worst(paths: list[Path], limit: float) -> Direction | None:
    for direction in _directions(paths):
        if direction.share > limit and direction.lost >= _CHANCE:
            return direction
    return None


def judge(paths: list[Path], arrivals: Arrivals, limit: float, outcome: Outcome) -> list[Path]:
    """Blame the worst port, and judge the others without its paths. Return the lossy paths of the blamed ports."""
    series = Series("Lost frames", "%", limit=100 * limit, noise=100 * limit)
    blamed: set[Place] = set()
    remaining = paths
    while worst := _worst(remaining, limit):
        outcome.findings.append(_finding(worst, arrivals, limit))
        series.add(worst.place[0], " ".join(worst.place), round(100 * worst.share, 2), bad=True)
        blamed.add(worst.place)
        remaining = [one for one in remaining if worst.place not in (one.sender, one.receiver)]
    sound: dict[Place, float] = {}
    for direction in _directions(remaining):
        sound.setdefault(direction.place, direction.share)
    for place, share in sorted(sound.items()):
        series.add(place[0], " ".join(place), round(100 * share, 2))
    outcome.checks += len(series.points)
    if series.points:
        outcome.series.append(series)
    if busy := sorted({node for (node, _nic), missed in arrivals.overflows.items() if missed}):
        outcome.notes.append(f"The listener on {some(busy)} was too slow for some frames. They do not count as lost.")
    return [one for one in paths if one.lost >= 1 and blamed & {one.sender, one.receiver}]


def _finding(worst: Direction, arrivals: Arrivals, limit: float) -> Finding:
    suspects = [worst.place]
    if len(worst.peers) == 1:
        # no third port tells at which end the frames are lost
        suspects = [worst.place, *worst.peers]
    subject = " or ".join(map(arrivals.title, suspects))
    measured = f"{worst.share:.1%} ({worst.lost:.0f} of {worst.due:.0f})"
    name = f"{'/'.join(suspects[0])}/loss"
    return Finding(name, subject, "loses frames", measured, f"at most {100 * limit:g}%", _CAUSE)
