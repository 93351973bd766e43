# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The declaration of a reading: its classes, its collector, and the machines that it applies to."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import asdict, dataclass
from enum import Flag, auto
from typing import TYPE_CHECKING, Any

from ..check import typed
from ..rows.machine import Unread
from .probe import Blocked, Probe

if TYPE_CHECKING:
    from ...machine.answer import NodeInfo, ReadingInfo

Readings = Iterator[Any]
Collector = Callable[[Probe], Readings]
Parser = Callable[["NodeInfo"], Iterable[object]]


class Machines(Flag):
    """C(CLUSTER): any node can take the reading, and that of one node counts."""

    NODES = auto()
    SERVERS = auto()
    CLUSTER = auto()
    ALL = NODES | SERVERS


@dataclass(frozen=True)
class Source:
    """C(area): its name in the ledger of the watch, which has to stay the same from one release to the next.

    Modules return readings in the list C(readings). Those that are also in documented keys of node_info have a function
    C(from_keys) instead, and a function C(as_keys) if backup servers have them too.
    """

    area: str
    kinds: Sequence[type]
    machines: Machines
    read: Collector
    from_keys: Parser | None = None
    as_keys: Callable[[Probe], NodeInfo] | None = None

    def export(self, probe: Probe) -> Iterator[ReadingInfo]:
        """Yield the readings as a module returns them. A failure is one more reading."""
        try:
            for reading in self.read(probe):
                yield self._exported(reading)
        # even an answer that a collector does not understand must not silence the others
        except Exception as error:
            blamed = error.blamed if isinstance(error, Blocked) else {}
            part = self.area if self.machines is Machines.CLUSTER else f"{self.area} {probe.name}"
            yield self._exported(Unread(part, f"cannot read {self.area}: {error}", blamed))

    def _exported(self, reading: Any) -> ReadingInfo:
        return {"area": self.area, "kind": type(reading).__name__, "values": asdict(reading)}

    def parse(self, answer: NodeInfo) -> Iterable[object]:
        """Return the readings in the answer of a module."""
        if self.from_keys:
            return self.from_keys(answer)
        kinds = {kind.__name__: kind for kind in (*self.kinds, Unread)}
        own = (one for one in answer.get("readings", ()) if one["area"] == self.area)
        return [typed(kinds[one["kind"]], one["values"]) for one in own]


class Sources(list[Source]):
    """The readings of one subject."""

    def add(
        self, area: str, *kinds: type, on: Machines, from_keys: Parser | None = None
    ) -> Callable[[Collector], Collector]:
        """Return a decorator for the function that yields readings of these classes."""

        def register(read: Collector) -> Collector:
            self.append(Source(area, kinds, on, read, from_keys))
            return read

        return register

    def add_keys(
        self, area: str, *kinds: type, from_keys: Parser
    ) -> Callable[[Callable[[Probe], NodeInfo]], Callable[[Probe], NodeInfo]]:
        """Return a decorator for the function that returns documented keys of all machines."""

        def register(as_keys: Callable[[Probe], NodeInfo]) -> Callable[[Probe], NodeInfo]:
            def read(probe: Probe) -> Readings:
                found = as_keys(probe)
                yield from from_keys(found)
                if reason := found.get("unread", {}).get(area):
                    raise Blocked(reason)

            self.append(Source(area, kinds, Machines.ALL, read, from_keys, as_keys))
            return as_keys

        return register
