# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Readings that may never return.

A process that waits for a dead disk or mount can survive SIGKILL. It is noted in /run, and the same reading is not started
again, by any program, until that process is gone.
"""

from __future__ import annotations

import os
import signal
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any
from urllib.parse import quote

from ..core.errors import CliError, NotInstalled, ProxmoxError, Timeout
from ..core.timed_calls import TimedCalls
from .commands import Command
from .machine import Machine

NOTES = "/run/baremetal-proxmox-hung"
COMMAND_SECONDS = 20.0
# A busy file system, or one whose server restarts, needs some time
MOUNT_SECONDS = 5.0


class Hung(ProxmoxError):
    def __init__(self, what: str) -> None:
        super().__init__(f"{what} does not respond")


class Overdue(Exception):
    """Not a ProxmoxError or OSError, after which the interrupted code would try again."""


def statvfs(machine: Machine, calls: TimedCalls, path: str) -> os.statvfs_result:
    """Ask a file system for its size. Raises Hung, or its OSError."""
    _refuse_second(machine, path)
    try:
        return calls.call(os.statvfs, path)
    except TimeoutError:
        _note(machine, path, calls.child)
        raise Hung(path) from None


def output(machine: Machine, command: Command, *, required: bool = False, **given: Any) -> str | None:
    """Return the output of a command. Raises Hung. Unless it is C(required), one that is missing or fails gives None."""
    what = " ".join([command.words[0], *given.values()])
    _refuse_second(machine, what)
    try:
        return machine.cli.run(command, timeout=COMMAND_SECONDS, **given).stdout
    except (CliError, NotInstalled):
        if required:
            raise
        return None
    except Timeout as error:
        _note(machine, what, error.pid)
        raise Hung(what) from None


@contextmanager
def limited_to(seconds: float) -> Iterator[None]:
    """Raise Overdue in code that takes longer. Only the main thread gets signals, so others have no limit."""
    if threading.current_thread() is not threading.main_thread():
        yield
        return

    def interrupt(*_arguments: object) -> None:
        raise Overdue(f"no answer within {seconds:g} s")

    handler = signal.signal(signal.SIGALRM, interrupt)
    timer = signal.setitimer(signal.ITIMER_REAL, seconds)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_REAL, *timer)
        signal.signal(signal.SIGALRM, handler)


def _file(what: str) -> str:
    return f"{NOTES}/{quote(what, safe='')[-200:]}"


def _started(machine: Machine, pid: object) -> str | None:
    """Return the start time of a living process, which tells it from a later one with its PID (proc_pid_stat(5))."""
    try:
        fields = machine.path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    except OSError:
        return None
    return None if fields[0] in "ZX" else fields[19]


def _note(machine: Machine, what: str, pid: int) -> None:
    if started := _started(machine, pid):
        # the finding matters more than the note
        with suppress(OSError):
            machine.path(NOTES).mkdir(exist_ok=True)
            machine.path(_file(what)).write_text(f"{pid} {started}")


def _refuse_second(machine: Machine, what: str) -> None:
    pid, _space, started = (machine.read(_file(what)) or "").partition(" ")
    if pid and _started(machine, pid) == started:
        raise Hung(what)
