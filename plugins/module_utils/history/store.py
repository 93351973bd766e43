# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Writes the history into the cluster file system, and into the journal.

pmxcfs saves a whole file for each write (memdb_write in memdb.c), so the files are small. Each belongs to one run on one node,
so no lock is needed. They are numbered, because a wrong clock must not decide which ones are removed.
"""

from __future__ import annotations

import contextlib
import functools
import os
import re
import socket
import syslog
from collections.abc import Sequence
from pathlib import Path

from ..core.timed_calls import TimedCalls
from .events import REPLACED, Event, Origin, short

PMXCFS = Path("/etc/pve")
DIRECTORY = "priv/baremetal-proxmox-history"
FILES, FILE_BYTES = 1000, 8192
SECONDS = 5.0
_NAME = re.compile(r"\d{10}-.+\.jsonl")
# Lines for which SECONDS are enough
_BATCH = 200


def names(directory: Path) -> list[str]:
    """Return the files of the history, oldest first."""
    try:
        return sorted(filter(_NAME.fullmatch, os.listdir(directory)))
    except FileNotFoundError:
        return []


def _new_file(directory: Path, suffix: str) -> str:
    directory.mkdir(exist_ok=True)
    present = names(directory)
    for name in present[: 1 - FILES]:
        (directory / name).unlink(missing_ok=True)
    number = int(present[-1][:10]) + 1 if present else 1
    return f"{number:010}{suffix}"


def append(origin: Origin, lines: Sequence[str], current: str, pmxcfs: Path) -> tuple[str, bool]:
    """Return the file to go on with, and whether the node is in a cluster. Without pmxcfs, the name is empty."""
    if not (pmxcfs / "local").is_symlink():
        return "", False
    directory = pmxcfs / DIRECTORY
    suffix = re.sub(r"[^\w-]", "_", f"-{origin.run}-{socket.gethostname().partition('.')[0]}") + ".jsonl"
    if not current:
        current = max((name for name in names(directory) if name.endswith(suffix)), default="")
    room = 0
    if current:
        with contextlib.suppress(FileNotFoundError):
            room = FILE_BYTES - (directory / current).stat().st_size
    data = b""
    for line in map(str.encode, lines):
        if len(data) + len(line) > room:
            _add(directory / current, data)
            current, room, data = _new_file(directory, suffix), FILE_BYTES, origin.line().encode()
        data += line
    _add(directory / current, data)
    return current, (pmxcfs / "corosync.conf").exists()


def _add(file: Path, data: bytes) -> None:
    if data:
        with file.open("ab") as stream:
            stream.write(data)


class Store:
    """It raises nothing: C(problem) says why events are missing. It waits only once for a pmxcfs that hangs."""

    def __init__(self, origin: Origin) -> None:
        self.origin = origin
        self.problem = ""
        self._calls = TimedCalls(SECONDS)
        self._file = ""
        self._hangs = False

    def write(self, events: Sequence[Event]) -> bool:
        """Return whether the events are safe. A node that joins a cluster loses the content of its /etc/pve."""
        if self._hangs:
            return False
        clustered = False
        try:
            for start in range(0, len(events), _BATCH):
                lines = [one.line() for one in events[start : start + _BATCH]]
                write = functools.partial(append, self.origin, lines, self._file)
                self._file, clustered = self._calls.call(write, PMXCFS)
        except (TimeoutError, EOFError):
            self._hangs, self.problem = True, "the cluster file system does not answer"
        except PermissionError:
            self.problem = "the node has no quorum" if os.geteuid() == 0 else "the task does not run as root"
        except OSError as error:
            self.problem = f"{PMXCFS / DIRECTORY}: {error.strerror}"
        else:
            return clustered
        return False


def log(origin: Origin, events: Sequence[Event]) -> None:
    """Each line stands alone, because a syslog server mixes those of several runs."""
    syslog.openlog("baremetal-proxmox-history", 0, syslog.LOG_USER)
    for event in events:
        state = "ended" if event.state == REPLACED else event.state
        text = ": ".join(filter(None, (state, short(event))))
        syslog.syslog(syslog.LOG_NOTICE, f"{text} [run {origin.run}, {origin}]")
    syslog.closelog()
