# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The jobs of a backup server and their last runs (src/api2/admin)."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ..api.client import Client

Row = dict[str, Any]
_JOBS = {"gc": "garbage collection", "prune": "prune job", "verify": "verification job", "sync": "sync job"}


def read(client: Client) -> list[Row]:
    """Return C(jobs) of RV(baremetal.proxmox.pbs_info#module:health)."""
    return list(_jobs(client))


def _jobs(client: Client) -> Iterator[Row]:
    for path, kind in _JOBS.items():
        options = {"sync-direction": "all"} if path == "sync" and client.version >= (3, 3) else {}
        for row in client.get(f"/admin/{path}", **options):
            state, ended = row.get("last-run-state"), row.get("last-run-endtime")
            if path == "gc" and state is None:
                state, ended = _last_collection(client, row["store"])
            yield {
                "kind": kind,
                "id": row.get("id") or row["store"],
                "store": row["store"],
                "scheduled": bool(row.get("schedule")) and not row.get("disable"),
                "result": state,
                "failed": state is not None and state != "OK" and not state.startswith("WARNINGS"),
                "time": ended,
            }


def _last_collection(client: Client, store: str) -> tuple[str | None, int | None]:
    """Return the result and the end of the last garbage collection. /admin/gc has neither before the first success."""
    # the newest one may still be running
    for task in client.get("/nodes/localhost/tasks", typefilter="garbage_collection", store=store, limit=2):
        if task.get("status"):
            return task["status"], task.get("endtime")
    return None, None
