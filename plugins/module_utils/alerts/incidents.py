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

from ..health.trouble import Trouble

FORMAT = 1
# How long the end of a trouble waits for what it has caused, such as the recovery of Ceph after a node is back
AFTERMATH_SECONDS = 1800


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

    def follows(self, key: str) -> bool:
        return key != self.trouble.key and key.startswith(tuple(self.trouble.after))


@dataclass
class Ledger:
    """C(read): when each area was last read. C(patience): the usual seconds before a message."""

    patience: float
    read: dict[str, float] = field(default_factory=dict)
    incidents: dict[str, Incident] = field(default_factory=dict)

    @classmethod
    def load(cls, data: Mapping[str, Any], patience: float) -> Ledger:
        """A record that cannot be understood only costs a second message."""
        try:
            incidents = {
                key: Incident(**{**one, "trouble": Trouble(**one["trouble"])}) for key, one in data["incidents"].items()
            }
            return cls(patience, dict(data["read"]), incidents) if data["format"] == FORMAT else cls(patience)
        except (KeyError, TypeError, AttributeError, ValueError):
            return cls(patience)

    def dump(self) -> dict[str, Any]:
        incidents = {key: asdict(one) for key, one in self.incidents.items()}
        return {"format": FORMAT, "read": self.read, "incidents": incidents}

    def note(self, area: str, now: float, troubles: Iterable[Trouble]) -> None:
        self.read[area] = now
        # of several with one key, one that nothing explains says most
        for trouble in sorted(troubles, key=lambda one: not self._explained(Incident(one, now, {}))):
            incident = self.incidents.setdefault(trouble.key, Incident(trouble, now, {}))
            incident.trouble = trouble
            incident.seen[area] = now

    def forget_all_but(self, areas: Collection[str]) -> None:
        """The others are of nodes that have left the cluster."""
        self.read = {area: time for area, time in self.read.items() if area in areas}
        for key, incident in list(self.incidents.items()):
            incident.seen = {area: time for area, time in incident.seen.items() if area in areas}
            if not incident.seen:
                del self.incidents[key]

    def beginning(self) -> list[Incident]:
        return [
            one
            for one in self.incidents.values()
            if not one.told and one.trouble.tell != "none" and not self._explained(one)
            if not self._gone_for(one) and one.last - one.first >= self._patience(one)
        ]

    def ending(self) -> list[Incident]:
        """Also those that were never told."""
        return [one for key, one in self.incidents.items() if self._is_over(key, one)]

    def close(self, incidents: Iterable[Incident]) -> None:
        for one in incidents:
            del self.incidents[one.trouble.key]

    def _patience(self, incident: Incident) -> float:
        return self.patience if incident.trouble.patience is None else incident.trouble.patience

    def _explained(self, incident: Incident) -> bool:
        return any(map(incident.follows, self.incidents))

    def _gone_for(self, incident: Incident) -> float:
        """Seconds, according to the last reading. Of several areas, that of a node that is off no longer counts."""
        return max(0, max(self.read[area] for area in incident.seen) - incident.last)

    def _is_over(self, key: str, incident: Incident) -> bool:
        gone = self._gone_for(incident)
        if not gone or gone < min(self._patience(incident), self.patience):
            return False
        # what is older has another cause
        since = incident.first - self.patience
        consequences = [
            one for one in self.incidents.values() if not one.told and one.follows(key) and one.first >= since
        ]
        return gone >= AFTERMATH_SECONDS or all(map(self._gone_for, consequences))
