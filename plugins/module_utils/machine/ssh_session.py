# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The SSH connection through which the controller runs this module."""

from __future__ import annotations

import contextlib
import os
from typing import NamedTuple


class Session(NamedTuple):
    client: str
    client_port: str
    server: str
    server_port: str


def find_session(proc: str = "/proc") -> Session | None:
    """sudo removes the variable, but its parent processes still have it."""
    words = (os.environ.get("SSH_CONNECTION") or _read_above(proc, os.getppid())).split()
    return Session(*words) if len(words) == len(Session._fields) else None


def _read_above(proc: str, process: int) -> str:
    """Return SSH_CONNECTION of the nearest parent process that has it."""
    with contextlib.suppress(OSError, StopIteration, ValueError):
        while process > 1:
            with open(f"{proc}/{process}/environ", "rb") as file:
                variables = file.read().decode(errors="replace").split("\0")
            if found := next((one for one in variables if one.startswith("SSH_CONNECTION=")), None):
                return found.partition("=")[2]
            with open(f"{proc}/{process}/status", encoding="utf-8", errors="replace") as file:
                process = int(next(line for line in file if line.startswith("PPid:")).split()[1])
    return ""
