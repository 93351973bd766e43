# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The tasks of Proxmox (PVE/API2/Tasks.pm, PVE/RESTEnvironment.pm)."""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import cached_property, partial

from ..api.product import ACTIVE_TASKS
from ..guest_config.guest import BACKUP_LOCK, CONTAINER, GuestKind
from ..guest_config.values import get_number, get_text
from .answers import Answers, Row


@dataclass(frozen=True)
class Task:
    """C(subject): what it works on, mostly a VMID. C(ended) is None while it runs. C(process): when its process has started."""

    upid: str
    type: str
    subject: str
    node: str
    began: int
    process: int
    ended: int | None
    status: str

    @classmethod
    def from_row(cls, row: Row) -> Task:
        upid, task_type, subject, node, status = map(partial(get_text, row), ("upid", "type", "id", "node", "status"))
        began, process = get_number(row, "starttime") or 0, get_number(row, "pstart") or 0
        return cls(upid, task_type, subject, node, began, process, get_number(row, "endtime") or None, status)

    def __str__(self) -> str:
        return f"{self.type} {self.subject}".strip()

    @property
    def action(self) -> str:
        """Its type without the prefix for the kind of guest, such as V(start)."""
        return re.sub(r"^(qm|vz)", "", self.type.replace("qmigrate", "migrate"))

    @property
    def vmids(self) -> list[str]:
        """The move of a volume to another guest has a subject such as C(100-scsi0>101-scsi1)."""
        return re.findall(r"(?:^|>)(\d+)", self.subject)

    @property
    def is_working(self) -> bool:
        """A console lasts as long as somebody looks at it, and holds no lock."""
        return self.ended is None and not re.search("vnc|spice|term", self.type)

    @property
    def has_succeeded(self) -> bool:
        return self.status.startswith(("OK", "WARNINGS"))

    @property
    def has_failed(self) -> bool:
        return self.ended is not None and not self.has_succeeded

    def may_hold(self, lock: str, kind: GuestKind | None) -> bool:
        """Return whether it can have this lock on a guest that it does not name.

        A backup of several guests names none of them, and a clone only its source. The backup of a container
        takes and removes a snapshot (PVE/VZDump/LXC.pm).
        """
        if self.action == "dump":
            is_for_snapshot = kind is CONTAINER and lock in ("snapshot", "snapshot-delete")
            return (lock == BACKUP_LOCK or is_for_snapshot) and not self.vmids
        return self.action == "clone" and lock in ("clone", "create")


class Tasks:
    def __init__(self, answers: Answers) -> None:
        self._answers = answers

    def list_all(self, node: str, **filters: object) -> list[Task]:
        """Return the running and the finished tasks of a node, the newest first."""
        return list(map(Task.from_row, self._answers.read_rows(f"/nodes/{node}/tasks", source="all", **filters)))

    def list_working(self, node: str, **filters: object) -> list[Task]:
        """Proxmox lists a task as active for a moment after its end."""
        rows = self._answers.read_rows(f"/nodes/{node}/tasks", **ACTIVE_TASKS, **filters)
        return [task for task in map(Task.from_row, rows) if task.is_working]

    @cached_property
    def of_cluster(self) -> list[Task]:
        """The running and the last 25 tasks of each node, also of one that has died. The oldest come first."""
        return sorted(map(Task.from_row, self._answers.read_rows("/cluster/tasks")), key=lambda task: task.began)

    def read_log(self, upid: str) -> list[str]:
        rows = self._answers.read_rows(f"/nodes/{upid.split(':')[1]}/tasks/{upid}/log", start=0, limit=100000)
        return [get_text(row, "t") for row in rows]
