# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stops whatever adds or removes backups during a recovery, and puts it back."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any

from ...api.connection import Api
from ...core.errors import TaskError
from ...machine.machine import Machine
from ..resources import permissions
from ..resources.contents import inside
from ..resources.jobs import SyncJob
from .parking import Parking
from .record import RECOVERY, Record

# What a setting is while it is held. None: unset.
_HELD = {"disable": True, "remove-vanished": False, "schedule": None, "gc-schedule": None}
_WRITING = frozenset({"Datastore.Backup", "Datastore.Modify", "Datastore.Prune"})
_REMOVING = ("prune", "prunejob", "sync", "syncjob")
Place = Mapping[str, Any]


def _touches(store: str, ns: str | None, places: Sequence[Place]) -> bool:
    return any(one["store"] == store and (inside(ns or "", one["ns"]) or inside(one["ns"], ns or "")) for one in places)


def _settings(api: Api, stores: Collection[str], copies: Sequence[Place]) -> Iterator[tuple[str, dict[str, Any]]]:
    """The values that have to change, by API path."""
    places = [*copies, *({"store": name, "ns": ""} for name in stores)]
    for job in SyncJob().rows(api):
        local_source = not job.get("remote") and job["remote-store"] in stores
        if local_source or _touches(job["store"], job.get("ns"), places):
            yield (
                f"/config/sync/{job['id']}",
                {key: job[key] for key in ("remove-vanished", "schedule") if job.get(key)},
            )
    for job in api.get("/config/prune"):
        if not job.get("disable") and _touches(job["store"], job.get("ns"), places):
            yield f"/config/prune/{job['id']}", {"disable": False}
    for row in api.get("/config/datastore"):
        if row["name"] in stores and row.get("gc-schedule"):
            yield f"/config/datastore/{row['name']}", {"gc-schedule": row["gc-schedule"]}


def _writers(api: Api, stores: Collection[str]) -> list[dict[str, Any]]:
    """Without these ACL entries, the server refuses backup jobs, file backups and pruning by clients."""
    roles = {row["roleid"] for row in api.get("/access/roles") if _WRITING & set(row["privs"])}
    return [
        {"path": row["path"], "auth-id": row["ugid"], "role": row["roleid"], "propagate": bool(row["propagate"])}
        for row in api.get("/access/acl")
        if row["roleid"] in roles and any(inside(row["path"], f"/datastore/{name}") for name in stores)
    ]


def wait_for_tasks(api: Api, stores: Collection[str], types: Collection[str] | None = None) -> None:
    """By default, for all that write. Their result does not matter, because the backups are read afterwards."""
    for row in api.get("/nodes/{node}/tasks", running=True, limit=10000):
        kind, words = row["worker_type"], re.split("[:/]", row.get("worker_id") or "")
        if kind in (types or (*_REMOVING, "backup", "garbage_collection")) and set(words) & set(stores):
            with suppress(TaskError):
                api.client.task(row["upid"], api.patience)


def hold(
    api: Api, machine: Machine, server: str, stores: Sequence[str], copies: Sequence[Place], *, check: bool
) -> list[str]:
    """C(stores): the datastores that are recovered here. C(copies): the places with their copies. Returns what has changed."""
    known = Record.read(machine, server)
    record = known or Record(server)
    settings = {path: values for path, values in _settings(api, stores, copies) if values} if api.installed else {}
    writers = _writers(api, stores) if api.installed and stores else []
    changes = [*([] if known else ["the server"]), *map(_job, settings), *map(_entry, writers)]
    if check:
        return changes
    for path, values in settings.items():
        record.settings[path] = {**values, **record.settings.get(path, {})}
    record.acl += [one for one in writers if one not in record.acl]
    record.stores = sorted({*record.stores, *stores})
    record.save(machine)
    for path, values in settings.items():
        api.put(
            path, **{key: _HELD[key] for key in values}, delete=[key for key in values if _HELD[key] is None] or None
        )
    for one in writers:
        api.put("/access/acl", **one, delete=True)
    if api.installed:
        _in_effect(api, record)
        wait_for_tasks(api, stores)
        wait_for_tasks(api, [one["store"] for one in copies], _REMOVING)
    return changes


def release(api: Api, machine: Machine, server: str, *, check: bool) -> list[str]:
    """Skips what has been removed meanwhile."""
    if (record := Record.read(machine, server)) is None:
        return []
    changes = ["the server", *map(_job, record.settings), *map(_entry, record.acl)]
    if check:
        return changes
    if api.installed:
        stores = {row["name"] for row in api.get("/config/datastore")}
        wait_for_tasks(api, record.stores)
        for name in stores & set(record.stores):
            Parking(api, machine, name).restore()
        _restore(api, record, stores)
    RECOVERY.remove(machine)
    return changes


def _restore(api: Api, record: Record, stores: Collection[str]) -> None:
    users = api.get("/access/users", include_tokens=True)
    known = {name for row in users for name in (row["userid"], *(one["tokenid"] for one in row.get("tokens") or ()))}
    for one in (one for one in record.acl if one["auth-id"] in known):
        api.put("/access/acl", **one)
    paths = {f"/config/datastore/{name}" for name in stores}
    paths |= {f"/config/sync/{job['id']}" for job in SyncJob().rows(api)}
    paths |= {f"/config/prune/{job['id']}" for job in api.get("/config/prune")}
    for path in (path for path in record.settings if path in paths):
        api.put(path, **record.settings[path])
    _in_effect(api, record)


def _in_effect(api: Api, record: Record) -> None:
    if record.acl:
        permissions.wait(api, {(one["auth-id"], one["path"]) for one in record.acl})


def _job(path: str) -> str:
    kind, name = path.split("/")[2:]
    return f"garbage collection of {name}" if kind == "datastore" else f"{kind} job {name}"


def _entry(one: Mapping[str, Any]) -> str:
    return f"{one['role']} of {one['auth-id']} on {one['path']}"
