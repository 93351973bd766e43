# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether somebody still waits for the result of a module.

When ansible is killed, the module on the node continues. It stops before its next step, which the next run may take already.
A step that interrupts something asks after its last wait. What it has taken down by then, it still brings up again.
"""

from __future__ import annotations

import contextlib
import select
import sys
from collections.abc import Iterator

from .errors import ProxmoxError


class _Undoing:
    depth = 0


def abandoned(descriptor: int | None = None) -> bool:
    """Whether nobody reads our result any more: the other end of standard output is closed."""
    try:
        poll = select.poll()
        poll.register(sys.__stdout__.fileno() if descriptor is None and sys.__stdout__ else descriptor or 1, 0)
        return any(event & (select.POLLERR | select.POLLHUP) for _file, event in poll.poll(0))
    except (OSError, ValueError):
        return False


def require_reader() -> None:
    """Raises once Ansible has gone. To be called between two steps, and during long waits."""
    if not _Undoing.depth and abandoned():
        raise ProxmoxError("Ansible is no longer connected. The next run completes what this one has begun.")


@contextlib.contextmanager
def undoing() -> Iterator[None]:
    """What takes back the work of this module needs no reader. That holds for all threads."""
    _Undoing.depth += 1
    try:
        yield
    finally:
        _Undoing.depth -= 1
