# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Accesses files with a time limit.

A read from a hung file system (FUSE, CephFS, NFS) cannot be interrupted, and sometimes not even killed. A child process
does it, and is abandoned if it does not answer.
"""

from __future__ import annotations

import contextlib
import os
import signal
from collections.abc import Callable
from multiprocessing.connection import Connection, Pipe
from pathlib import Path
from typing import ClassVar, TypeVar

Result = TypeVar("Result")


class TimedCalls:
    """Runs functions on files with a time limit, in one child process that the first call starts."""

    def __init__(self, seconds: float) -> None:
        self.seconds = seconds
        self._child = 0
        self._pipe: Connection | None = None

    @property
    def child(self) -> int:
        """The PID of the last child, which may outlive a TimeoutError."""
        return self._child

    def call(self, function: Callable[..., Result], path: str | Path) -> Result:
        """The result of the function, which has to be importable. Raises its OSError, or TimeoutError."""
        pipe = self._pipe = self._pipe or self._start()
        try:
            pipe.send((function, path))
            if not pipe.poll(self.seconds):
                raise TimeoutError
            done, result = pipe.recv()
        except BaseException:
            # the next call would get a dead child, or the answer to this one
            self._abandon()
            raise
        if not done:
            raise result
        return result

    def _start(self) -> Connection:
        own, other = Pipe()
        self._child = os.fork()
        if not self._child:
            _serve(other)
        other.close()
        return own

    def _abandon(self) -> None:
        """Without waiting: during an uninterruptible read, the child stays until the file system answers."""
        if self._pipe is not None:
            self._pipe.close()
        self._pipe = None
        os.kill(self._child, signal.SIGKILL)
        os.waitpid(self._child, os.WNOHANG)


class SharedCalls:
    """Uses the child of an earlier one that is idle, because a fork takes much longer than a call."""

    # By process: a fork must not use the children of its parent
    _idle: ClassVar[dict[int, list[TimedCalls]]] = {}

    def __init__(self, seconds: float) -> None:
        self.seconds = seconds

    def call(self, function: Callable[..., Result], path: str | Path) -> Result:
        idle = self._idle.setdefault(os.getpid(), [])
        try:
            calls = idle.pop()
        except IndexError:
            calls = TimedCalls(self.seconds)
        calls.seconds = self.seconds
        try:
            return calls.call(function, path)
        finally:
            idle.append(calls)


def _serve(pipe: Connection) -> None:
    """The child process. It closes all inherited files, including locks and the pipe that Ansible waits for."""
    try:
        for number in (int(name) for name in os.listdir("/proc/self/fd")):
            if number != pipe.fileno():
                with contextlib.suppress(OSError):
                    os.close(number)
        while True:
            function, path = pipe.recv()
            try:
                pipe.send((True, function(path)))
            except OSError as error:
                pipe.send((False, error))
    except (EOFError, OSError):
        pass  # the other end is gone
    finally:
        os._exit(0)
