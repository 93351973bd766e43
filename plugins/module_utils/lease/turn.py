# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs that write resources take turns. A module holds a lease from before it reads until after it has written.

No run has to release anything at its end, so one that fails keeps nobody waiting. Between two modules, a run keeps its turn
against those that had already started when it made its change.
"""

from __future__ import annotations

import os
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any
from urllib.parse import parse_qsl, urlencode

from ..core.errors import ProxmoxError, Timeout
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..machine.machine import Machine
from . import lock, turn_record
from .identity import Run
from .record import Holder, Record, moment
from .turn_record import Turns

VARIABLE = "BAREMETAL_PROXMOX_TURN"
# Seconds that a run may take from one of its modules to the next
PAUSE = 20.0
# The other run may be copying large disks
_WAIT = 6 * 3600.0
Result = dict[str, Any]


@dataclass(frozen=True)
class Request:
    """What the action plugin tells a module.

    C(age): seconds since its run has started. C(announce): raise C(Busy) instead of waiting, so that the user can be told.
    C(compared): the mark under which an approved plan was checked.
    """

    age: float = 0.0
    announce: bool = False
    compared: str | None = None

    def encode(self) -> str:
        given = {"age": self.age, "announce": int(self.announce), "compared": self.compared}
        return urlencode({name: value for name, value in given.items() if value is not None})

    @classmethod
    def current(cls) -> Request | None:
        given = dict(parse_qsl(os.environ.get(VARIABLE, ""), keep_blank_values=True))
        if not given:
            return None
        return cls(float(given["age"]), given["announce"] == "1", given.get("compared"))


class Busy(ProxmoxError):
    def __init__(self, holder: Holder) -> None:
        text = f"Waiting for the run that {holder.owner} started at {moment(holder.since)}."
        super().__init__(text, busy=True)


class Overtaken(ProxmoxError):
    def __init__(self, holder: Holder | None) -> None:
        owner = holder.owner if holder else "Another run"
        super().__init__(f"{owner} has changed the cluster since this run was compared with it.", overtaken=True)


class Turn:
    """The turn of one module."""

    def __init__(self, machine: Machine, run: Run, request: Request) -> None:
        self._machine, self._run, self._request = machine, run, request
        self._started = time.time() - request.age
        self._worker = lock.new_worker()
        self._changed = True

    def wait(self) -> str:
        """Wait until no other run is at work, and return the mark. It writes nothing."""
        while True:
            turns = turn_record.read(self._machine)
            ahead = self._ahead(turns)
            if ahead is None:
                return turns.mark(self._run.id)
            if self._request.announce:
                raise Busy(ahead)
            Deadline(_WAIT).until(f"the run of {ahead.owner} to end", self._is_free)

    def work(self, make: Callable[[], Result], warn: Callable[[str], None]) -> Result:
        """Return the result of C(make), which runs while no other run writes."""
        taken = False
        while not taken:
            self.wait()
            self._require_compared(turn_record.read(self._machine))
            # without quorum, Proxmox itself refuses what is not local to this node
            if not Record(self._machine).writable:
                return make()
            try:
                taken = self._take(warn)
            except (OSError, Timeout) as error:
                warn(f"Other runs do not wait for this one, because {turn_record.PATH} cannot be written: {error}")
                return make()
        with lock.kept_alive(self._renew, self._end):
            try:
                result = make()
            except ProxmoxError as error:
                self._changed = bool(error.fields.get("changed"))
                raise
            self._changed = bool(result.get("changed"))
        return result

    def _is_free(self) -> tuple[bool, None]:
        require_reader()
        return self._ahead(turn_record.read(self._machine)) is None, None

    def _ahead(self, turns: Turns) -> Holder | None:
        """The modules of one run work side by side."""
        if turns.holder:
            return None if turns.holder.id == self._run.id else turns.holder
        rival = self._rival(turns)
        if rival and abs(time.time() - rival.renewed) < PAUSE:
            return rival
        return None

    def _rival(self, turns: Turns) -> Holder | None:
        """Return the last run to change something, if it did so while this one was under way."""
        last = turns.last
        if last and last.id != self._run.id and last.renewed > self._started:
            return last
        return None

    def _take(self, warn: Callable[[str], None]) -> bool:
        with turn_record.edit(self._machine) as turns:
            if self._ahead(turns):
                return False
            self._require_compared(turns)
            if rival := self._rival(turns):
                warn(
                    f"{rival.owner} has changed the cluster during this run. Where the inventories differ, this one applies."
                )
            self._sign(self._own(turns))
        return True

    def _require_compared(self, turns: Turns) -> None:
        if self._request.compared not in (None, turns.mark(self._run.id)):
            raise Overtaken(turns.last if turns.last and turns.last.id != self._run.id else None)

    def _sign(self, holder: Holder) -> None:
        holder.renewed = holder.workers[self._worker] = time.time()

    def _own(self, turns: Turns) -> Holder:
        """Return this run's lease. A new one counts if nobody else has the turn."""
        if turns.holder and turns.holder.id == self._run.id:
            return turns.holder
        own = Holder(self._run.id, self._run.owner, "resources", self._started, time.time())
        turns.holder = turns.holder or own
        return own

    def _renew(self) -> None:
        with turn_record.edit(self._machine, lock.BEAT) as turns:
            self._sign(self._own(turns))

    def _end(self) -> None:
        with turn_record.edit(self._machine, lock.SILENCE if Record(self._machine).writable else 0) as turns:
            own = self._own(turns)
            own.workers.pop(self._worker, None)
            own.renewed = time.time()
            if self._changed:
                turns.note_change(own)
            if turns.holder is own and not lock.working(own):
                turns.holder = None


def in_turn(make: Callable[[], Result], warn: Callable[[str], None]) -> Result:
    """Do the work of a module. The action plugin decides whether it needs a turn."""
    request = Request.current()
    if request is None:
        return make()
    return Turn(Machine(), Run.current(), request).work(make, warn)


def after_others() -> Result:
    """For a comparison that a run will act on: wait, and return the mark for its result."""
    request = Request.current()
    if request is None:
        return {}
    return {"turn": Turn(Machine(), Run.current(), request).wait()}
