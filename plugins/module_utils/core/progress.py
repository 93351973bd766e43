# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How far long work has come. Ansible shows nothing of a running module, so the action plugin reads it from a file."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Callable, Iterator

VARIABLE = "BAREMETAL_PROXMOX_PROGRESS"


@contextlib.contextmanager
def reporting(noun: str) -> Iterator[Callable[[int, int], None] | None]:
    """Provide a function for the numbers of finished items and of all, if somebody watches."""
    path = os.environ.get(VARIABLE, "")
    try:
        # the reader does not become root
        file = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o644)
    except OSError:
        file = None
    if file is None:
        yield None
        return

    def report(finished: int, total: int) -> None:
        with contextlib.suppress(OSError):
            os.pwrite(file, f"{finished} of {total} {noun}".encode(), 0)

    try:
        yield report
    finally:
        os.close(file)
        with contextlib.suppress(OSError):
            os.unlink(path)
