# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Waiting for a condition that has a name, until a deadline on the monotonic clock."""

from __future__ import annotations

import contextlib
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any, TypeVar

from .errors import ConnectionLost, ProxmoxError, Timeout

# In the thread of a job, C(baton) is the lock that lets it run (workers.py)
of_thread = threading.local()


_Result = TypeVar("_Result")


class Pauses:
    """C(count): how often this process has waited for something. What it has read before is outdated by then."""

    count = 0


@contextlib.contextmanager
def idle() -> Iterator[None]:
    """Let the other jobs run. The code inside must use nothing that they share."""
    baton = getattr(of_thread, "baton", None)
    if baton:
        baton.release()
    try:
        yield
    finally:
        if baton:
            baton.acquire()
        Pauses.count += 1


class Deadline:
    """Several waits that share one deadline of C(seconds) from now."""

    def __init__(
        self,
        seconds: float,
        *,
        clock: Callable[[], float] = time.monotonic,
        sleep: Callable[[float], None] = time.sleep,
    ) -> None:
        self.seconds = seconds
        self._clock = clock
        self._sleep = sleep
        self._end = clock() + seconds

    @property
    def left(self) -> float:
        return max(0.0, self._end - self._clock())

    def within(self, seconds: float) -> Deadline:
        """A nearer one: at most C(seconds) from now."""
        return Deadline(min(seconds, self.left), clock=self._clock, sleep=self._sleep)

    def until(self, what: str, probe: Callable[[], tuple[bool, Any]], *, interval: float = 0.25) -> Any:
        """Calls C(probe) until it answers (True, seen), and returns seen.

        The last thing seen is in the Timeout. The probe is always called at least once, and once more at the end.
        """
        while True:
            last_chance = self.left <= 0
            met, seen = probe()
            if met:
                return seen
            if last_chance:
                raise Timeout(what, self.seconds, seen)
            with idle():
                self._sleep(min(interval, max(self.left, 0.01)))


def repeat(work: Callable[[], _Result], attempts: int, may_repeat: Callable[[ProxmoxError], bool]) -> _Result:
    """C(may_repeat) may also wait for the cause of an error to pass."""
    for _attempt in range(attempts - 1):
        try:
            return work()
        except ProxmoxError as error:
            if not may_repeat(error):
                raise
    return work()


def despite_lost_answers(work: Callable[[], _Result]) -> _Result:
    """C(work) has to read again, or do no harm twice.

    pveproxy may drop a connection at any time. With Debian's own libcrypt-openssl-rsa-perl, it drops three of four writes.
    """
    return repeat(work, 30, lambda error: isinstance(error, ConnectionLost))
