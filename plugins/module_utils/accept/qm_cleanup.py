# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Waiting for the C(qm cleanup) that qmeventd runs after a VM has stopped (PVE/CLI/qm.pm in qemu-server).

A start that overtakes it blocks the next task for 30 seconds, which would spoil the measured times. The cleanup is no task,
so only the journal shows it.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterator

from ..api.connection import Api
from ..core.errors import ApiError, Timeout
from ..core.wait import Deadline

_SECONDS = 20
_LINES = 1000


@contextlib.contextmanager
def awaited(api: Api, node: str, vmid: int) -> Iterator[None]:
    """Wait after the block, which stops the VM, until the node has logged the end of the cleanup."""
    local_time = time.gmtime(api.get(f"/nodes/{node}/time")["localtime"])
    since = time.strftime("%Y-%m-%d %H:%M:%S", local_time)
    yield

    def finished() -> tuple[bool, None]:
        rows = api.get(f"/nodes/{node}/syslog", service="qmeventd", since=since, limit=_LINES)
        return any(row["t"].endswith(f"Finished cleanup for {vmid}") for row in rows), None

    # A node may keep no journal. Then the next task waits for the lock, see api/vm_lock.py.
    with contextlib.suppress(ApiError, Timeout):
        Deadline(_SECONDS).until("the cleanup of the VM", finished, interval=0.5)
