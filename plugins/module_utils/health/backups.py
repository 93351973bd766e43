# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The backups of a cluster's guests, as its storages list them."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field

from ..api.client import Client
from ..core import units
from ..core.errors import ProxmoxError
from . import capacity
from .capacity import Row
from .trouble import Trouble, key_of

# In the ID of its task (src/server/verify_job.rs). Only such a verification sends a notification.
_JOB = ":verificationjob:"


@dataclass
class Backups:
    """C(latest) is by VMID. C(future) are dated in the future. C(errors): the storages that did not answer."""

    latest: dict[int, Row] = field(default_factory=dict)
    future: list[Row] = field(default_factory=list)
    damaged: list[Row] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)


def unscheduled(client: Client) -> set[int]:
    return {int(row["vmid"]) for row in client.get("/cluster/backup-info/not-backed-up")}


def places(rows: Sequence[Row]) -> list[Row]:
    return [row for row in rows if row["type"] == "storage" and "backup" in row["content"].split(",")]


def read(client: Client, rows: Sequence[Row]) -> Backups:
    """C(rows): the resources of the cluster."""
    found = Backups()
    types = {int(row["vmid"]): row["type"] for row in rows if row["type"] in ("qemu", "lxc")}
    for first, *_others in capacity.grouped(row for row in places(rows) if row["status"] == "available"):
        name, node = first["storage"], first["node"]
        try:
            volumes = client.get(f"/nodes/{node}/storage/{name}/content", content="backup")
        except ProxmoxError as error:
            found.errors.append(f"{name} on {node}: {error}")
            continue
        for one in volumes:
            vmid, verification = int(one.get("vmid") or 0), one.get("verification") or {}
            verified = None if verification.get("state") is None else verification["state"] == "ok"
            own = vmid in types and one.get("subtype", types[vmid]) == types[vmid]
            if verified is False:
                found.damaged.append({"storage": name, "backup": one["volid"], "task": verification.get("upid", "")})
            if units.in_future(one.get("ctime") or 0):
                found.future.append({"storage": name, "backup": one["volid"], "time": one["ctime"]})
            elif own and one["ctime"] > found.latest.get(vmid, {}).get("time", 0):
                found.latest[vmid] = {"storage": name, "time": one["ctime"], "size": one["size"], "verified": verified}
    return found


def is_late(backup: Row | None, now: float, max_age: float) -> bool:
    return bool((backup or {}).get("time", 0) < now - max_age)


def old(guests: Sequence[Row], found: Backups, now: float, max_age: str) -> Iterator[Trouble]:
    """A guest without any backup may be new, so its time counts from when that is first seen."""
    seconds = units.read_age(max_age)
    for guest in guests:
        latest = found.latest.get(int(guest["vmid"]))
        if is_late(latest, now, seconds):
            text = f"No backup within {max_age} of {guest['vmid']} {guest.get('name') or ''}".strip()
            yield Trouble(key_of("backup", guest["vmid"]), text, patience=0 if latest else seconds)


def damaged(found: Backups, reporting: Collection[str]) -> Iterator[Trouble]:
    """C(reporting): the storages whose server sends its own message when a job finds damage."""
    for one in found.damaged:
        text, key = f"The backup {one['backup']} is damaged", key_of("damaged", one["backup"])
        if one["storage"] in reporting and _JOB in one["task"]:
            yield Trouble(key, text, severe=True, patience=0, tell="end")
        else:
            yield Trouble(key, text, severe=True, patience=0)
