# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests that a task of Proxmox has locked (PVE/VZDump/QemuServer.pm, PVE/VZDump/LXC.pm, PVE/LXC/Migrate.pm).

The status of such a guest misleads. A stopped VM or a template is C(running) during its backup, which reads the disks through a
paused QEMU. A running guest is off for a backup in the mode C(stop), and a container for its migration.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..core.kinds import read_bool
from ..core.wait import Deadline
from .client import Client
from .connection import Api

BACKUP = "backup"
# These tasks start a guest again if they have stopped it
RESTARTING = (BACKUP, "migrate")
_BACKUP_SECONDS = 3600


def runs(status: Mapping[str, Any]) -> bool:
    """Return whether the system of a guest runs. C(status) is the answer of C(status/current)."""
    if status.get("lock") == BACKUP and status.get("qmpstatus") == "prelaunch":
        return False
    return status["status"] == "running" and not read_bool(status.get("template") or 0)


def listed_as_running(client: Client, node: str, kind: str) -> list[Mapping[str, Any]]:
    """Return the rows of the guests of one kind whose systems run on a node."""
    found = []
    for row in client.get(f"/nodes/{node}/{kind}"):
        status = row
        if kind == "qemu" and row.get("lock") == BACKUP and runs(row):
            status = client.get(f"/nodes/{node}/{kind}/{row['vmid']}/status/current")
        if runs(status):
            found.append(row)
    return found


def await_backup(api: Api, path: str) -> None:
    """Wait until no backup holds the guest at this API path. A lock that has outlived its task ends the wait, too."""
    node = path.split("/")[2]

    def released() -> tuple[bool, str]:
        if api.get(f"{path}/config").get("lock") != BACKUP:
            return True, ""
        # the task of a job with several guests names none of them
        tasks = api.get(f"/nodes/{node}/tasks", source="active", typefilter="vzdump")
        return all(task.get("endtime") for task in tasks), "it is still locked"

    Deadline(_BACKUP_SECONDS).until(f"the backup of guest {path.rpartition('/')[2]} to end", released, interval=2)
