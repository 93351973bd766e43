# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which troubles are worth a message. Pure, and the same on whichever node it runs.

A reading covers one area, such as Ceph or the bonds of a node. A trouble is told when it has lasted for a while, and its
end when it has been gone for as long. While its area cannot be read, it neither begins nor ends.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import asdict, dataclass, field
from typing import Any

from ..core.formats import Format, NewerFormat
from ..health.trouble import Trouble

FORMAT = Format()
# How long the end of a trouble waits for what it has caused, such as the recovery of Ceph after a node is back
AFTERMATH_SECONDS = 1800


def node_of(area: str) -> str:
    """Return the machine that an area belongs to, or nothing for an area of the cluster."""
    return area.partition(" ")[2]


@dataclass
class Incident:
    """C(first): when it was first seen. C(seen): when each area has last had it."""

    trouble: Trouble
    first: float
    seen: dict[str, float]
    told: bool = False

    @property
    def last(self) -> float:
        return max(self.seen.values())

    @property
    def subject(self) -> str:
        """The key without the node that has seen it."""
        key = self.trouble.key
        for area in self.seen:
            key = key.replace(f"/{node_of(area)}/", "//")
        return key

    @property
    def stands_for_cause(self) -> bool:
        """Whether the watch of 0.3.0 has told it, which knew a dead API or storage only as something it cannot read."""
        return (
            self.told and self.trouble.key.startswith("unread/") and any(area.startswith("node ") for area in self.seen)
        )

    def follows(self, key: str) -> bool:
        return key != self.trouble.key and key.startswith(tuple(self.trouble.after))


def _times(stored: Mapping[str, Any]) -> dict[str, float]:
    return {area: float(time) for area, time in stored.items()}


def _with_siblings(due: list[Incident], others: list[Incident]) -> list[Incident]:
    """Add the same trouble of other nodes, whose rounds come a little later. A lost NAS is one message."""
    subjects = {one.subject for one in due}
    return due + [one for one in others if one.subject in subjects]


@dataclass
class Ledger:
    """C(read): when each area was last read. C(patience): the usual seconds before a message."""

    patience: float
    read: dict[str, float] = field(default_factory=dict)
    incidents: dict[str, Incident] = field(default_factory=dict)

    @classmethod
    def load(cls, stored: Mapping[str, Any], patience: float) -> Ledger:
        """A record that cannot be understood only costs a second message."""
        try:
            data = FORMAT.migrate(stored, "the ledger")
            ledger = cls(patience, _times(data["read"]))
            for one in data["incidents"].values():
                trouble, seen = Trouble(**one["trouble"]), _times(one["seen"])
                if seen and seen.keys() <= ledger.read.keys():
                    ledger.incidents[trouble.key] = Incident(trouble, float(one["first"]), seen, bool(one.get("told")))
        except (KeyError, TypeError, AttributeError, ValueError, NewerFormat):
            return cls(patience)
        return ledger

    def dump(self) -> dict[str, Any]:
        incidents = {key: asdict(one) for key, one in self.incidents.items()}
        return FORMAT.stamp({"read": self.read, "incidents": incidents})

    def note(self, area: str, now: float, troubles: Iterable[Trouble]) -> None:
        if now < self.read.get(area, now) - self.patience:
            self._set_back(area, now - self.patience / 2)
        for one in self.incidents.values():
            # it may have lasted until a moment ago, so its end takes a second reading, also in an area that is seldom read
            if area in one.seen and one.seen[area] == self.read[area]:
                one.seen[area] = max(one.seen[area], now - self.patience / 2)
        self.read[area] = now
        # of several with one key, one that nothing explains says most
        for trouble in sorted(troubles, key=lambda one: not self._explained(Incident(one, now, {}))):
            incident = self.incidents.setdefault(trouble.key, Incident(trouble, now, {}))
            if incident.trouble.tell == "none" and trouble.tell != "none":
                # what a run has left behind gets the usual time to pass
                incident.first = now
            incident.trouble = trouble
            incident.seen[area] = now

    def _set_back(self, area: str, latest: float) -> None:
        """A clock was ahead. With its times, nothing would begin or end until they have come."""
        self.read[area] = latest
        for one in self.incidents.values():
            if area in one.seen:
                one.first = min(one.first, latest)
                one.seen[area] = min(one.seen[area], latest)

    def adopt(self, spare: Ledger) -> None:
        """Take over what was noted elsewhere while this ledger could not be written."""
        newer = {area: time for area, time in spare.read.items() if time > self.read.get(area, 0)}
        self.read.update(newer)
        for key, incident in list(self.incidents.items()):
            if key not in spare.incidents and incident.seen.keys() <= newer.keys():
                del self.incidents[key]
        for key, incident in spare.incidents.items():
            if incident.seen.keys() & newer.keys():
                self.incidents[key] = incident

    def established(self, area: str) -> list[Trouble]:
        """Return the troubles of an area's last reading, except those that still need a reading to confirm them."""
        found = []
        for one in self.incidents.values():
            is_current = area in one.seen and one.seen[area] == self.read[area]
            if is_current and (one.told or one.last - one.first >= self.patience):
                found.append(one.trouble)
        return found

    def is_excused(self, incident: Incident) -> bool:
        """Return whether it, or a cause of it, is accepted or our own work."""
        if incident.trouble.tell == "none":
            return True
        return any(self.is_excused(cause) for key, cause in self.incidents.items() if incident.follows(key))

    def forget_others(self, nodes: Collection[str], own_node: str, own_areas: Collection[str]) -> None:
        """Drop the areas of nodes that have left the cluster, and those that this machine no longer has."""
        elsewhere = {"", *nodes} - {own_node}
        areas = {area for area in self.read if area in own_areas or node_of(area) in elsewhere}
        self.read = {area: time for area, time in self.read.items() if area in areas}
        for key, incident in list(self.incidents.items()):
            incident.seen = {area: time for area, time in incident.seen.items() if area in areas}
            if not incident.seen:
                del self.incidents[key]

    def beginning(self) -> list[Incident]:
        due, nearly_due = [], []
        for one in self.incidents.values():
            if one.told or one.trouble.tell == "none" or self.gone_for(one) or self._explained(one):
                continue
            lasted = one.last - one.first
            if lasted >= self._patience(one):
                due.append(one)
            elif lasted >= self._patience(one) / 3:
                nearly_due.append(one)
        return _with_siblings(due, nearly_due)

    def ending(self) -> list[Incident]:
        """Also those that were never told."""
        over, nearly_over = [], []
        for key, one in self.incidents.items():
            if self._is_over(key, one):
                over.append(one)
            elif self.gone_for(one):
                nearly_over.append(one)
        return _with_siblings(over, nearly_over)

    def close(self, incidents: Iterable[Incident]) -> None:
        for one in incidents:
            del self.incidents[one.trouble.key]

    def _patience(self, incident: Incident) -> float:
        return self.patience if incident.trouble.patience is None else incident.trouble.patience

    def _explained(self, incident: Incident) -> bool:
        for key, other in self.incidents.items():
            if incident.follows(key) or (other.stands_for_cause and other.follows(incident.trouble.key)):
                return True
        return False

    def gone_for(self, incident: Incident) -> float:
        """Seconds, according to the last reading. Of several areas, that of a node that is off no longer counts."""
        return max(0, max(self.read[area] for area in incident.seen) - incident.last)

    def _is_over(self, key: str, incident: Incident) -> bool:
        gone = self.gone_for(incident)
        if not gone or gone < min(self._patience(incident), self.patience):
            return False
        # what is older has another cause
        since = incident.first - self.patience
        consequences = [
            one for one in self.incidents.values() if not one.told and one.follows(key) and one.first >= since
        ]
        return gone >= AFTERMATH_SECONDS or all(map(self.gone_for, consequences))
