# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Waits for tasks that somebody else has started, such as a killed run. The state tells how they have ended."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable

from ..api.connection import Api
from ..core.errors import TaskError
from ..core.wait import Deadline
from ..guest_config.guest import BACKUP_LOCK, Guest
from ..view.cluster import ClusterView
from ..view.tasks import Task

_BACKUP_SECONDS = 3600


def await_tasks(api: Api, tasks: Iterable[Task], seconds: float | None = None) -> None:
    for task in tasks:
        with contextlib.suppress(TaskError):
            api.client.task(task.upid, seconds or api.patience)


def await_backup(api: Api, guest: Guest, seconds: float | None = None) -> None:
    """Wait until no backup holds a guest. A lock that has outlived its task ends the wait, too."""

    def is_released() -> tuple[bool, str]:
        view = ClusterView(api)
        # the task of a job with several guests names none of them
        is_held = view.guests.read_config(guest).lock == BACKUP_LOCK and view.tasks.list_working(
            guest.node, typefilter="vzdump"
        )
        return not is_held, "it is still locked"

    Deadline(seconds or _BACKUP_SECONDS).until(f"the backup of guest {guest.vmid} to end", is_released, interval=2)
