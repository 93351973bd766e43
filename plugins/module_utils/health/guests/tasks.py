# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The tasks of Proxmox, as far as they explain the state of a guest (PVE/API2/Tasks.pm, PVE/RESTEnvironment.pm)."""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import dataclass

from ...guests.guest import CONTAINER, GuestKind
from ..check import Data

# They last as long as somebody looks at a guest, and hold no lock
_CONSOLES = ("vncproxy", "termproxy", "spiceproxy")


@dataclass(frozen=True)
class Task:
    """C(action): its type without the prefix for the kind of guest, such as V(start). C(ended) is None while it runs."""

    action: str
    vmids: Collection[str]
    node: str
    began: int
    ended: int | None
    status: str

    @classmethod
    def from_row(cls, row: Data) -> Task:
        action = "migrate" if row["type"] == "qmigrate" else re.sub(r"^(qm|vz)", "", row["type"])
        # the move of a volume to another guest has an ID such as 100-scsi0>101-scsi1
        vmids = re.findall(r"(?:^|>)(\d+)", str(row.get("id") or ""))
        status = str(row.get("status") or "")
        return cls(action, vmids, row["node"], int(row["starttime"]), row.get("endtime"), status)

    @property
    def is_working(self) -> bool:
        return self.ended is None and self.action not in _CONSOLES

    @property
    def has_failed(self) -> bool:
        return self.ended is not None and self.status != "OK" and not self.status.startswith("WARNINGS")

    def may_hold(self, lock: str, kind: GuestKind | None) -> bool:
        """Return whether it can have this lock on a guest that it does not name.

        A backup of several guests names none of them, and a clone only its source. The backup of a container
        takes and removes a snapshot (PVE/VZDump/LXC.pm).
        """
        if self.action == "dump":
            is_for_snapshot = kind is CONTAINER and lock in ("snapshot", "snapshot-delete")
            return (lock == "backup" or is_for_snapshot) and not self.vmids
        return self.action == "clone" and lock in ("clone", "create")
