# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Puts the runs together from the files of the history."""

from __future__ import annotations

import json
import re
from dataclasses import asdict, dataclass, field
from pathlib import Path

from ..core.formats import KEY, NewerFormat
from ..core.timed_calls import TimedCalls
from ..core.words.details import find_members
from ..core.words.readable import describe_subject
from . import store
from .events import BEGUN, FAILED, FORMAT, OF_CHANGES, REPLACED, RUN_FAILED, RUN_SUCCEEDED, Event, Origin

_GUESTS = ("vm", "container", "guest")
_LIST_OF_GUESTS = re.compile(r"\b(vms|vmid|exclude|resources) [+-]")


@dataclass
class Record:
    """One run, with the last event of each change by its call and number."""

    origin: Origin
    started: int
    events: dict[tuple[int, int], Event] = field(default_factory=dict)

    def lacks(self, event: Event) -> bool:
        known = self.events.get((event.call, event.number))
        return known is None or (known.state == BEGUN and event.state != BEGUN)

    def add(self, event: Event) -> None:
        self.started = min(self.started, event.time)
        if self.lacks(event):
            self.events[event.call, event.number] = event

    @property
    def ordered(self) -> list[Event]:
        return [self.events[key] for key in sorted(self.events) if self.events[key].state != REPLACED]

    def changes(self, wanted: str = "") -> list[Event]:
        return [one for one in self.ordered if one.state in OF_CHANGES and concerns(one, wanted)]

    def outcome(self) -> tuple[str, str]:
        """Return the result, and where it has failed. A playbook may recover from a failure, or go on after one of ours."""
        result, failure = "unfinished", ""
        for event in self.ordered:
            if event.state == RUN_SUCCEEDED:
                result, failure = "succeeded", ""
            elif event.state in (RUN_FAILED, FAILED):
                result, failure = "failed", failure or f"{event.host}: {event}"
            elif result == "succeeded":
                result = "unfinished"
        return result, failure

    def as_dict(self, wanted: str = "", most: int | None = None) -> dict[str, object]:
        result, failure = self.outcome()
        changes = self.changes(wanted)
        rows = [{"time": one.time, "host": one.host, "state": one.state, "change": str(one)} for one in changes[:most]]
        outcome = {"result": result, "failure": failure, "count": len(changes), "changes": rows}
        return {**asdict(self.origin), "time": self.started, **outcome}


def concerns(event: Event, wanted: str) -> bool:
    """Whole words count, so that 100 finds /vms/100, but not 1000. Operations call a VM or a container a guest."""
    text = f"{event.subject} {describe_subject(event.subject)} {event.name} {event.host}"
    if members := find_members(event.details):
        text += " " + " ".join(members)
        if _LIST_OF_GUESTS.search(event.details):
            text += " " + " ".join(_GUESTS)
    kind = event.subject.partition(" ")[0]
    if kind in _GUESTS:
        text += " vm container" if kind == "guest" else " guest"
    return all(re.search(rf"(?<![\w.@-]){re.escape(word)}(?![\w.-])", text, re.IGNORECASE) for word in wanted.split())


@dataclass
class History:
    """C(full): older files have been removed."""

    records: dict[str, Record] = field(default_factory=dict)
    problems: list[str] = field(default_factory=list)
    quorate: bool = False
    full: bool = False

    def add(self, content: bytes, source: str = "the file") -> bool:
        """Take all that is readable from a file, and return whether it was intact. A new file is empty for a moment.

        Raise C(NewerFormat) for the file of a later release.
        """
        if not content:
            return True
        first, *lines = content.splitlines()
        try:
            stored = json.loads(first)
            header = FORMAT.migrate(stored, source)
        except ValueError:
            return False
        if not isinstance(stored.get(KEY), int):
            return False
        origin, intact = Origin.of(header), True
        # two modules of one run may have begun the file at once
        for line in (one for one in lines if one != first):
            try:
                event = Event.parse(line)
            except ValueError:
                intact = False
            else:
                self.records.setdefault(origin.run, Record(origin, event.time)).add(event)
        return intact


def read(run: str = "") -> History:
    """Return all runs, or one of them. It raises nothing."""
    history, calls, directory = History(), TimedCalls(store.SECONDS), store.PMXCFS / store.DIRECTORY
    try:
        history.quorate = bool(calls.call(Path.lstat, store.PMXCFS / "local").st_mode & 0o200)
        names = calls.call(store.names, directory)
        damaged, newer = [], []
        for name in (one for one in names if run in one):
            content = calls.call(_content, directory / name)
            try:
                if content is None or not history.add(content, str(directory / name)):
                    damaged.append(name)
            except NewerFormat as error:
                newer.append(error)
    except FileNotFoundError:
        history.problems.append(f"The history cannot be read: {store.PMXCFS} is not mounted.")
        return history
    except OSError as error:
        history.problems.append(f"The history cannot be read: {directory}: {error.strerror or 'no answer'}.")
        return history
    if newer:
        history.problems.append(f"The history is incomplete. Files of a later release: {len(newer)}. {newer[0]}")
    if damaged:
        history.problems.append(
            f"The history is incomplete. Damaged or unknown files: {len(damaged)}, such as {directory / damaged[0]}."
        )
    if numbers := {int(name[:10]) for name in names}:
        history.full = min(numbers) > 1
        if lost := max(numbers) - min(numbers) + 1 - len(numbers):
            history.problems.append(f"The history is incomplete. Files that are missing from {directory}: {lost}.")
    return history


def _content(file: Path) -> bytes | None:
    try:
        return file.read_bytes()
    except FileNotFoundError:  # a run has just made room
        return b""
    except OSError:
        return None
