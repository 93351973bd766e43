# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A replication job, as the cluster or the node of its guest lists it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ...core.kinds import read_bool


@dataclass(frozen=True)
class Job:
    """C(synced): a run has succeeded. C(failures): failed runs in a row. C(leaving): it is marked for removal."""

    id: str
    vmid: int
    of_vm: bool
    target: str
    enabled: bool
    leaving: bool
    running: bool
    synced: bool
    failures: int
    error: str

    @classmethod
    def of(cls, row: Mapping[str, Any]) -> Job:
        return cls(
            id=str(row["id"]),
            vmid=int(row["guest"]),
            of_vm=row.get("vmtype") == "qemu",
            target=str(row["target"]),
            enabled=not read_bool(row.get("disable", 0)),
            leaving=bool(row.get("remove_job")),
            running=bool(row.get("pid")),
            synced=bool(row.get("last_sync")),
            failures=int(row.get("fail_count") or 0),
            error=str(row.get("error") or "").partition("\n")[0],
        )
