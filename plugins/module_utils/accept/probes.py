# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What should keep working during a failure. Each probe tries it again and again, and the longest pause is the outage."""

from __future__ import annotations

import contextlib
import itertools
import socket
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence

from ..ceph.connection import Ceph
from ..core.errors import ProxmoxError, Timeout
from ..core.wait import Deadline
from ..machine.machine import Machine
from ..network.ping import Target
from . import scratch_pool
from .load import ping
from .units import PREFIX

Attempt = Callable[[], bool]
_PAUSE = 0.1
_BASELINE_SECONDS = 15
# So many that each OSD of a small cluster gets one
_OBJECTS = 32
# Ceph gives a write up after 30 seconds
_END_SECONDS = 40


class Probe(threading.Thread):
    def __init__(self, attempt: Attempt) -> None:
        super().__init__(daemon=True)
        self.attempt, self.ended = attempt, threading.Event()
        # when each successful attempt began and ended
        self.successes: list[tuple[float, float]] = []

    def run(self) -> None:
        while not self.ended.wait(_PAUSE):
            began = time.monotonic()
            with contextlib.suppress(ProxmoxError, OSError):
                if self.attempt():
                    self.successes.append((began, time.monotonic()))

    @property
    def last(self) -> float:
        return self.successes[-1][1] if self.successes else 0.0

    def works_since(self, moment: float) -> bool:
        return bool(self.successes) and self.successes[-1][0] > moment

    def outage(self, since: float) -> float:
        """The longest time between two successes."""
        ends = [end for _began, end in self.successes]
        return round(max((after - before for before, after in itertools.pairwise(ends) if after > since), default=0), 1)


@contextlib.contextmanager
def running(attempts: Mapping[str, Attempt]) -> Iterator[dict[str, Probe]]:
    """Those that work before the failure."""
    probes = {name: Probe(attempt) for name, attempt in attempts.items()}
    for probe in probes.values():
        probe.start()
    try:
        with contextlib.suppress(Timeout):
            Deadline(_BASELINE_SECONDS).until("probes", lambda: (all(one.successes for one in probes.values()), None))
        yield {name: probe for name, probe in probes.items() if probe.successes}
    finally:
        for probe in probes.values():
            probe.ended.set()
        for probe in probes.values():
            probe.join(_END_SECONDS)


def traffic(targets: Sequence[Target]) -> Attempt:
    return lambda: None not in ping(targets, 1, 0.5)


def probe_file(machine: Machine) -> str:
    return f"/etc/pve/priv/{PREFIX}-{machine.hostname}.probe"


def cluster(machine: Machine) -> Attempt:
    """A write to /etc/pve returns when corosync has delivered it."""

    def write() -> bool:
        path = machine.path(probe_file(machine))
        path.touch()
        path.unlink()
        return True

    return write


def storage(ceph: Ceph, node: str) -> Attempt:
    names = [f"probe-{node}-{number}" for number in range(_OBJECTS)]
    return lambda: ceph.write(scratch_pool.NAME, names, bytes(4096))


def web(address: str) -> Attempt:
    """Proxmox's firewall lets the nodes reach each other's API."""

    def connect() -> bool:
        socket.create_connection((address, 8006), 1).close()
        return True

    return connect
