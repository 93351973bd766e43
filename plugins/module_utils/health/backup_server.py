# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Jobs and datastores of a backup server, as its administrator sees them (src/api2/admin, src/api2/status)."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from typing import Any

from ..api.client import Client
from ..core.errors import ApiError

Row = dict[str, Any]
_JOBS = {"gc": "garbage collection", "prune": "prune job", "verify": "verification job", "sync": "sync job"}


def read(client: Client) -> dict[str, Any]:
    """RV(baremetal.proxmox.pbs_info#module:health)."""
    certificate = client.get("/nodes/localhost/certificates/info")[0]
    return {
        "datastores": [_datastore(client, row) for row in client.get("/status/datastore-usage")],
        "jobs": list(_jobs(client)),
        "certificate_expires": certificate.get("notafter"),
    }


def _jobs(client: Client) -> Iterator[Row]:
    for path, kind in _JOBS.items():
        options = {"sync-direction": "all"} if path == "sync" and client.version >= (3, 3) else {}
        for row in client.get(f"/admin/{path}", **options):
            state = row.get("last-run-state")
            yield {
                "kind": kind,
                "id": row.get("id") or row["store"],
                "store": row["store"],
                "scheduled": bool(row.get("schedule")) and not row.get("disable"),
                "result": state,
                "failed": state is not None and state != "OK" and not state.startswith("WARNINGS"),
                "time": row.get("last-run-endtime"),
            }


def _datastore(client: Client, row: Mapping[str, Any]) -> Row:
    """The estimate needs a week of history. It lies in the past if the usage does not grow."""
    estimate = row.get("estimated-full-date") or 0
    found = {
        "name": row["store"],
        "used": row.get("used"),
        "free": row.get("avail"),
        "full_at": estimate if estimate > time.time() else None,
        "error": row.get("error") or ("it is not mounted" if row.get("mount-status") == "notmounted" else None),
        "damaged": [],
    }
    if not found["error"]:
        try:
            found["damaged"] = sorted(_damaged(client, f"/admin/datastore/{row['store']}"))
        except ApiError as error:
            found["error"] = error.reason
    return found


def _damaged(client: Client, path: str) -> Iterator[str]:
    for namespace in (row["ns"] for row in client.get(f"{path}/namespace")):
        for one in client.get(f"{path}/snapshots", ns=namespace or None):
            if (one.get("verification") or {}).get("state") == "failed":
                moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(one["backup-time"]))
                yield "/".join(filter(None, [namespace, one["backup-type"], one["backup-id"], moment]))
