# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The start after a rollback. Proxmox runs it as a task of its own, and ends the rollback with OK without waiting for it.

See rollback in PVE/API2/Qemu.pm and PVE/API2/LXC/Snapshot.pm.
"""

from __future__ import annotations

from ..api.connection import Api
from ..core.errors import TaskError
from ..view.cluster import ClusterView

_STARTS = ("qmstart", "vzstart", "hastart")


def await_start(api: Api, rollback_upid: str) -> str | None:
    """Wait for the start that a rollback has begun, if any. Return the reason if it fails."""
    node, _pid, process_start, start_time, _type, vmid = rollback_upid.split(":")[1:7]
    for task in ClusterView(api).tasks.list_all(node, vmid=vmid, since=int(start_time, 16)):
        # since has whole seconds, and so may include an earlier start
        is_later = task.process > int(process_start, 16)
        if task.type not in _STARTS or not is_later:
            continue
        try:
            api.client.task(task.upid, api.patience)
        except TaskError as error:
            return error.reason
    return None
