# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One disruptive run at a time.

A run outlasts the locks of pmxcfs and the reboots of nodes, so it holds a lease in the record. Its modules renew the lease while
they work. The next run takes over when the lease has expired, or as soon as its controller sees that the holder is gone and the
holder's last module has ended. A run that was only paused is then refused at its next step.
"""

from __future__ import annotations

import contextlib
import os
import socket
import threading
import time
import uuid
from collections.abc import Callable, Iterator

from ..core.errors import ProxmoxError
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..machine.machine import Machine
from .identity import Run
from .record import Holder, Record, State, moment

# Seconds: between two renewals, until a silent module counts as ended, and until a silent run does
BEAT, SILENCE, LEASE = 5.0, 45.0, 180.0
# A module that has outlived its run may still have many guests to migrate
_WAIT = 4 * 3600.0


class Held(ProxmoxError):
    """Another run is at work. With the field C(holder), the action plugin looks whether its process still exists."""

    def __init__(self, holder: Holder) -> None:
        super().__init__(
            f"The cluster is held by {holder.owner} since {moment(holder.since)} ({holder.reason}).",
            hint="Try again when that run has ended.",
            holder={"id": holder.id, "controller": holder.controller, "process": holder.process},
        )


@contextlib.contextmanager
def held(machine: Machine, reason: str, *, alone: bool = False) -> Iterator[None]:
    """C(leased), for work that does not finish steps itself. The node of a killed run's step may be about to go down."""

    def calm() -> tuple[bool, str]:
        steps = Record(machine).read().steps.items()
        waiting = [
            f"{one.kind} of {node}" for node, one in steps if one.run != Run.current().id and one.until > time.time()
        ]
        return not waiting, ", ".join(waiting)

    with leased(machine, reason, alone=alone):
        Deadline(_WAIT).until("an interrupted step to end", calm, interval=1)
        require_reader()
        yield


@contextlib.contextmanager
def leased(machine: Machine, reason: str, *, alone: bool = False) -> Iterator[None]:
    """Holds the cluster during the work of a module. C(alone): after the modules of the same run on other nodes.

    Without quorum nothing can be recorded, but the lease of another run is still respected.
    """
    lease = _Lease(Record(machine), reason, alone)
    Deadline(_WAIT).until("other work on the cluster to end", lease.take, interval=1)
    if not lease.taken:
        yield
        return
    with kept_alive(lease.renew, lease.end):
        yield


@contextlib.contextmanager
def kept_alive(renew: Callable[[], None], end: Callable[[], None]) -> Iterator[None]:
    """Renews a lease during the work, and ends it afterwards."""
    done = threading.Event()

    def beat() -> None:
        while not done.wait(BEAT):
            # an upgrade restarts pmxcfs
            with contextlib.suppress(ProxmoxError, OSError):
                renew()

    heart = threading.Thread(target=beat, daemon=True)
    heart.start()
    try:
        yield
    finally:
        done.set()
        heart.join(SILENCE)
        # the lease expires by itself, and this error must not hide that of the work
        with contextlib.suppress(ProxmoxError, OSError):
            end()


def own(state: State) -> Holder | None:
    """The holder, if it is this run."""
    return state.holder if state.holder and state.holder.id == Run.current().id else None


def require(state: State) -> None:
    """Before the point of no return: the lease may have gone to another run while this node had no quorum."""
    if state.holder and not own(state):
        raise Held(state.holder)


def release_if_idle(state: State) -> None:
    if (holder := own(state)) and not (holder.holds or working(holder)):
        state.holder = None


def new_worker() -> str:
    return f"{socket.gethostname()} {os.getpid()} {uuid.uuid4().hex[:8]}"


def working(holder: Holder) -> bool:
    """Return whether a module of this run is alive."""
    return any(time.time() - seen < SILENCE and not _killed(name) for name, seen in holder.workers.items())


def _killed(worker: str) -> bool:
    """Only its own node can tell before it has been silent for long."""
    host, pid, _number = worker.split()
    return host == socket.gethostname() and not os.path.exists(f"/proc/{pid}")


class _Lease:
    def __init__(self, record: Record, reason: str, alone: bool) -> None:
        self.record, self.reason, self.alone = record, reason, alone
        self.run, self.worker = Run.current(), new_worker()
        self.taken = False
        self._first_seen: float | None = None

    def take(self) -> tuple[bool, str | None]:
        obstacle = self._obstacle(self.record.read())
        if obstacle or not self.record.writable:
            return not obstacle, obstacle
        with self.record.edit() as state:
            if obstacle := self._obstacle(state):
                return False, obstacle
            run, now = self.run, time.time()
            state.holder = own(state) or Holder(run.id, run.owner, self.reason, now, now, run.controller, run.process)
            self._renew(state)
        self.taken = True
        return True, None

    def _obstacle(self, state: State) -> str | None:
        """What has to be waited for. Raises Held as soon as another run shows that it is alive."""
        holder = state.holder
        if holder is None:
            return None
        if holder.id in (self.run.id, self.run.ended):
            waits = self.alone or holder.id == self.run.ended
            return f"a module of {holder.owner} is running" if waits and working(holder) else None
        if self.run.controller and holder.controller == self.run.controller:
            raise Held(holder)
        expires = max([holder.renewed + LEASE, *(one.until for one in state.steps.values() if one.run == holder.id)])
        if time.time() > expires:
            return None
        if self._first_seen not in (None, holder.renewed):
            raise Held(holder)
        self._first_seen = holder.renewed
        return f"the lease of {holder.owner} expires at {moment(expires)}"

    def _renew(self, state: State) -> None:
        if holder := own(state):
            holder.renewed = holder.workers[self.worker] = time.time()

    def renew(self) -> None:
        with self.record.edit(BEAT) as state:
            self._renew(state)

    def end(self) -> None:
        with self.record.edit(SILENCE if self.record.writable else 0) as state:
            if holder := own(state):
                holder.workers.pop(self.worker, None)
                holder.renewed = time.time()
                release_if_idle(state)
