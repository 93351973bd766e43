# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Work that goes on between two tasks, because Ansible may run a task on a few nodes at a time only.

A forked process does it, and ends at its time limit. It holds a lock on the file with its PID for as long as it lives.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import signal
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

from ..core.errors import ProxmoxError
from ..core.wait import Deadline
from ..machine.files import write
from ..machine.machine import Machine
from .units import PREFIX

DIRECTORY = f"/run/{PREFIX}"
_START_SECONDS, _END_SECONDS = 120, 10
# Gets a function to call when it is ready, and an event that tells it to end
Work = Callable[[Callable[[], None], threading.Event], Any]


def names(machine: Machine) -> list[str]:
    return sorted(path.stem for path in machine.path(DIRECTORY).glob("*.pid"))


class Background:
    def __init__(self, machine: Machine, name: str) -> None:
        self.name, self.directory = name, machine.path(DIRECTORY)

    def _file(self, kind: str) -> Path:
        return self.directory / f"{self.name}.{kind}"

    def start(self, work: Work, seconds: int) -> None:
        """Returns when it is ready. Call it before any thread or connection exists."""
        self.discard()
        self.directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        with self._file("pid").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not (child := os.fork()):
                self._serve(work, seconds, lock.fileno())
        os.waitpid(child, 0)
        Deadline(_START_SECONDS).until(
            f"the {self.name} to start", lambda: (self._file("ready").exists() or not self.alive, None), interval=0.05
        )
        if not self._file("ready").exists():
            self.result(0)

    def _serve(self, work: Work, seconds: int, lock: int) -> None:
        try:
            os.setsid()
            if os.fork():
                return
            os.write(lock, str(os.getpid()).encode())
            # Ansible waits for its pipes to close
            for number in range(3):
                os.dup2(os.open(os.devnull, os.O_RDWR), number)
            ended = threading.Event()
            signal.signal(signal.SIGTERM, lambda *_details: ended.set())
            signal.signal(signal.SIGALRM, signal.SIG_DFL)
            signal.alarm(seconds)
            try:
                outcome = {"result": work(self._file("ready").touch, ended)}
            except (ProxmoxError, OSError) as error:
                outcome = {"error": str(error)}
            write(self._file("json"), json.dumps(outcome), 0o600)
        finally:
            os._exit(0)

    @property
    def alive(self) -> bool:
        try:
            with self._file("pid").open() as lock:
                fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
        except FileNotFoundError:
            return False
        return False

    def _signal(self, number: int) -> None:
        if self.alive and (pid := self._file("pid").read_text()):
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(pid), number)

    def _await_end(self, seconds: float) -> None:
        Deadline(seconds).until(f"the {self.name} to end", lambda: (not self.alive, None), interval=0.1)

    def end(self) -> Any:
        """Its result up to now."""
        self._signal(signal.SIGTERM)
        return self.result(_START_SECONDS)

    def result(self, seconds: float) -> Any:
        try:
            self._await_end(seconds)
            outcome = json.loads(self._file("json").read_text())
        except FileNotFoundError:
            raise ProxmoxError(f"The {self.name} has not been started, or has reached its time limit.") from None
        finally:
            self.discard()
        if "error" in outcome:
            raise ProxmoxError(outcome["error"])
        return outcome["result"]

    def discard(self) -> None:
        self._signal(signal.SIGKILL)
        self._await_end(_END_SECONDS)
        for kind in ("pid", "ready", "json"):
            self._file(kind).unlink(missing_ok=True)
        # it stays for other work
        with contextlib.suppress(OSError):
            self.directory.rmdir()
