# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The parts of a row in the table of health."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, fields
from enum import Enum
from typing import Any, TypeVar

from .capacity import FULL_PERCENT

BACKUP_AGE = "8d"

Reading = TypeVar("Reading")
# The result of a module, or a part of it
Data = Mapping[str, Any]

DAY = 86400
# Intervals in rounds of the watch. A login to the API costs a node more than all the rest of its round.
OFTEN, SELDOM = 5, 15
# For what wakes a sleeping disk
HOURLY = 60


class Consumer(Enum):
    VERIFY = "verify"
    WATCH = "watch"
    REPORT = "report"


class Severity(Enum):
    """All but a warning and a note fail the verification. The watch sends a critical problem as an error."""

    NOTE = "note"
    WARNING = "warning"
    FAILURE = "failure"
    CRITICAL = "critical"


class Quiet(Enum):
    """When the watch holds a problem back, because our own work causes such problems."""

    NEVER = "never"
    NODE = "during work on that node"
    RUN = "during a playbook run"


@dataclass(frozen=True)
class Policy:
    """The site's settings. C(known): reasons by the ID of a problem. Ages are like V(8d), and empty if not set.

    C(is_deploying): the checks end a run that has done other work. C(list_running): the VMIDs and names of the guests that the
    inventory wants to run. It is only called for a guest that does not.
    """

    known: Mapping[str, str] = field(default_factory=dict)
    full_percent: int = FULL_PERCENT
    backup_age: str = BACKUP_AGE
    intact_backup_age: str = ""
    drill_age: str = ""
    is_deploying: bool = False
    list_running: Callable[[], Collection[str]] = tuple

    def wants_running(self, vmid: str, title: str) -> bool:
        """C(title) ends with the name of the guest."""
        wanted = self.list_running()
        return vmid in wanted or title.rpartition(" ")[2] in wanted


@dataclass(frozen=True)
class Context:
    """What a row knows besides its reading. C(open_keys): the problems that the watch is following."""

    check: Check
    policy: Policy
    now: float
    node: str
    open_keys: Collection[str]

    def is_open(self, names: Mapping[str, object]) -> bool:
        return key_from(self.check.pattern, {"node": self.node, **names}) in self.open_keys


@dataclass(frozen=True)
class Fault:
    """What a row has found.

    names        values for the row's patterns. C(node) defaults to the machine that was read.
    host         the beginning of the sentence, if not that machine
    item         the end of the sentence. Faults that differ only in it can share one.
    brief        its words as the consequence of another problem, if not the text
    severity     if not that of the row
    independent  nothing explains it
    causes       the patterns that explain it, if not all those of the row
    patience     seconds before the watch sends it, if not the usual time
    announced    another program has sent its beginning
    common       machines that have the same text share one sentence
    contradicts  the inventory says otherwise, so that even a lenient row fails a deployment
    """

    text: str
    names: Mapping[str, object] = field(default_factory=dict)
    hint: str = ""
    host: str | None = None
    item: str = ""
    brief: str = ""
    severity: Severity | None = None
    independent: bool = False
    causes: Sequence[str] | None = None
    patience: float | None = None
    announced: bool = False
    common: bool = False
    contradicts: bool = False


@dataclass(frozen=True)
class Unknown:
    """An object that a row cannot judge now, such as a sleeping disk. Its problem neither begins nor ends."""

    names: Mapping[str, object]


Faults = Iterator[Fault | Unknown]


@dataclass(frozen=True)
class Check:
    """One row.

    pattern       the ID of its problems, such as C(service/{node}/{unit}). Inventories and ledgers store it: never change it.
    reading       the class of what it judges
    title         for the manual, where C({limit}) is filled in
    rounds        its interval in the watch
    explained_by  patterns of the problems that cause it. One applies if the fault has all of its names.
    left_out      the reason for each consumer that does not use it
    lenient       it only warns at the end of site.yml and upgrade.yml
    names_guests  as a consequence, it comes first, keeps its hint, and is part of the alert about its cause
    """

    pattern: str
    reading: type
    judge: Callable[[Any, Context], Faults]
    title: str
    advice: str
    severity: Severity
    limit: float
    rounds: int
    quiet: Quiet
    explained_by: Sequence[str]
    left_out: Mapping[Consumer, str]
    lenient: bool = False
    names_guests: bool = False

    @property
    def id(self) -> str:
        return self.pattern.partition("/")[0]


class Rows(list[Check]):
    """The rows of one subject."""

    def add(
        self,
        pattern: str,
        reading: type[Reading],
        *,
        title: str,
        advice: str,
        severity: Severity = Severity.FAILURE,
        limit: float = 0,
        rounds: int = 1,
        quiet: Quiet = Quiet.NEVER,
        explained_by: Sequence[str] = (),
        left_out: Mapping[Consumer, str] | None = None,
        lenient: bool = False,
        names_guests: bool = False,
    ) -> Callable[[Callable[[Reading, Context], Faults]], Check]:
        """Return a decorator that turns a function into a row."""

        def register(judge: Callable[[Reading, Context], Faults]) -> Check:
            row = Check(
                pattern,
                reading,
                judge,
                title,
                advice,
                severity,
                limit,
                rounds,
                quiet,
                explained_by,
                left_out or {},
                lenient,
                names_guests,
            )
            self.append(row)
            return row

        return register


NEEDS_INVENTORY = {Consumer.WATCH: "The check requires the inventory"}
SENT_BY_PROXMOX = {Consumer.WATCH: "Proxmox sends its own notification"}


def key_from(pattern: str, names: Mapping[str, object]) -> str:
    """Fill in a pattern. With the slash at its end, the key of pve1 is no beginning of that of pve10."""
    return pattern.format_map(names) + "/"


def typed(kind: type[Reading], data: Data, **given: object) -> Reading:
    """Build a dataclass from C(given) and the keys of a module's result that it has fields for."""
    values = {}
    for one in fields(kind):  # type: ignore[arg-type]
        if one.name in data:
            values[one.name] = data[one.name]
    return kind(**{**values, **given})
