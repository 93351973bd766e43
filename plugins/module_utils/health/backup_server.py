# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Jobs and datastores of a backup server, as its administrator sees them (src/api2/admin, src/api2/status)."""

from __future__ import annotations

import re
import time
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..api.client import Client
from ..core.errors import ApiError
from ..core.timed_calls import TimedCalls
from ..machine import hangs
from ..machine.machine import Machine
from . import server_jobs
from .check import DAY
from .sources import declared
from .sources.probe import Probe

Row = dict[str, Any]
SERVICES = ("proxmox-backup", "proxmox-backup-proxy")
_DATASTORES = "/etc/proxmox-backup/datastore.cfg"
# MaintenanceMode::check in pbs-api-types
_IN_MAINTENANCE = re.compile(r"maintenance mode: |datastore is being (?:unmounted|deleted)")
_ESTIMATE_SECONDS = 7 * DAY
# The directories of a new datastore take some space
_EMPTY_SHARE = 0.01


def read(client: Client, machine: Machine | None = None) -> dict[str, Any]:
    """RV(baremetal.proxmox.pbs_info#module:health). C(machine): the server, if this code runs on it."""
    found: Row = {"certificate_expires": certificate_expires(client)}
    if machine:
        found["machine"] = declared.of_server(Probe(machine, services=SERVICES, server=client))
        if stores := around_hanging(machine):
            # the list of garbage collections opens each datastore
            return {**found, "datastores": stores, "jobs": []}
    stores = datastores(client)
    resting = in_maintenance(machine) if machine else set()
    for one in stores:
        one["maintenance"] |= one["name"] in resting
        if not one["error"]:
            try:
                one["damaged"] = sorted(_damaged(client, f"/admin/datastore/{one['name']}"))
            except ApiError as error:
                one["error"] = error.reason
    return {**found, "datastores": stores, "jobs": server_jobs.read(client)}


def certificate_expires(client: Client) -> int | None:
    expires: int | None = client.get("/nodes/localhost/certificates/info")[0].get("notafter")
    return expires


def datastores(client: Client) -> list[Row]:
    """Return their space, without listing backups."""
    return [_datastore(row) for row in client.get("/status/datastore-usage")]


def jobs_that_count(
    jobs: Iterable[Mapping[str, Any]], stores: Sequence[Mapping[str, Any]], resting: Collection[str]
) -> Iterator[Mapping[str, Any]]:
    """Leave out the jobs of datastores that are in maintenance or C(resting), and those that have missed a removable disk."""
    idle = {*resting, *(one["name"] for one in stores if one.get("maintenance"))}
    unplugged = {one["name"] for one in stores if one.get("unplugged")}
    for job in jobs:
        # a job that has failed while the disk was plugged in still counts
        missed_disk = job["store"] in unplugged and "is not mounted" in (job["result"] or "")
        if job["store"] not in idle and not missed_disk:
            yield job


def around_hanging(machine: Machine) -> list[Row]:
    """If the mount of a datastore hangs, as the API then would, return all as their file systems report them."""
    calls = TimedCalls(hangs.MOUNT_SECONDS)
    resting = in_maintenance(machine)
    rows, any_hangs = [], False
    for name, settings in _configured(machine).items():
        # the path of a removable one is relative to its device
        if name in resting or "backing-device" in settings:
            continue
        row: Row = {"store": name}
        try:
            size = hangs.statvfs(machine, calls, settings["path"])
            row |= {"used": (size.f_blocks - size.f_bfree) * size.f_frsize, "avail": size.f_bavail * size.f_frsize}
        except hangs.Hung as error:
            row["error"], any_hangs = str(error), True
        except OSError as error:
            row["error"] = error.strerror
        rows.append(_datastore(row))
    return rows if any_hangs else []


def in_maintenance(machine: Machine) -> set[str]:
    return {name for name, settings in _configured(machine).items() if "maintenance-mode" in settings}


def _configured(machine: Machine) -> dict[str, dict[str, str]]:
    found = {}
    for section in re.split(r"(?m)^datastore:", machine.read(_DATASTORES) or "")[1:]:
        name, _newline, settings = section.partition("\n")
        found[name.strip()] = dict(re.findall(r"(?m)^[ \t]+(\S+)[ \t]+(.*\S)", settings))
    return found


def _full_at(row: Mapping[str, Any]) -> float | None:
    """Return the server's estimate. It lies in the past if the usage does not grow."""
    estimate: float = row.get("estimated-full-date") or 0
    if estimate <= time.time() or _is_new(row):
        return None
    return estimate


def _is_new(row: Mapping[str, Any]) -> bool:
    """Whether a datastore got its first data within a week. The server takes that jump for its rate of growth."""
    if "history" not in row:
        return False
    for index, share in enumerate(row["history"]):
        if share is not None and share >= _EMPTY_SHARE:
            seconds: int = (len(row["history"]) - index) * row["history-delta"]
            return seconds < _ESTIMATE_SECONDS
    return True


def _datastore(row: Mapping[str, Any]) -> Row:
    # only a removable datastore has this status
    is_unplugged = row.get("mount-status") == "notmounted"
    return {
        "name": row["store"],
        "used": row.get("used"),
        "free": row.get("avail"),
        "full_at": _full_at(row),
        "error": row.get("error") or ("it is not mounted" if is_unplugged else None),
        "unplugged": is_unplugged,
        "maintenance": bool(_IN_MAINTENANCE.search(row.get("error") or "")),
        "damaged": [],
    }


def _damaged(client: Client, path: str) -> Iterator[str]:
    for namespace in (row["ns"] for row in client.get(f"{path}/namespace")):
        for one in client.get(f"{path}/snapshots", ns=namespace or None):
            if (one.get("verification") or {}).get("state") == "failed":
                moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(one["backup-time"]))
                yield "/".join(filter(None, [namespace, one["backup-type"], one["backup-id"], moment]))
