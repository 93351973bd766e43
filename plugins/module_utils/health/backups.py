# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The backups of a cluster's guests, as its storages list them."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

from ..api.client import Client
from ..api.connection import Api
from ..core import units
from ..core.errors import ProxmoxError
from ..view.cluster import ClusterView
from . import capacity
from .capacity import Row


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
            volumes: list[Any] = [
                one.details for one in ClusterView(Api(client)).storages.list_volumes(node, name, "backup")
            ]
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


def guest(row: Row, without_job: set[int], latest: dict[int, Row]) -> Row:
    """Describe a guest of the cluster's resources with its latest backup."""
    vmid = int(row["vmid"])
    return {
        "vmid": vmid,
        "name": row.get("name") or str(vmid),
        "type": row["type"],
        "node": row["node"],
        "status": row["status"],
        "template": bool(int(row.get("template") or 0)),
        "ha": row.get("hastate"),
        "cpus": int(row.get("maxcpu") or 0),
        "memory": int(row.get("maxmem") or 0),
        "disk": int(row.get("maxdisk") or 0),
        "scheduled": vmid not in without_job,
        "backup": latest.get(vmid),
    }


def by_storage(found: Sequence[Row]) -> dict[str, list[str]]:
    volumes: dict[str, list[str]] = {}
    for one in sorted(found, key=lambda row: row["storage"]):
        volumes.setdefault(one["storage"], []).append(one["backup"])
    return volumes
