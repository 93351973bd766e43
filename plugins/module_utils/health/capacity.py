# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How full the storages of a cluster are."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any

from ..api.client import Client
from ..api.connection import Api
from ..view.cluster import ClusterView

Row = dict[str, Any]
FULL_PERCENT = 85


def resources(client: Client) -> list[Row]:
    return without_stale(list(map(dict, ClusterView(Api(client)).resources)))


def without_stale(rows: list[Row]) -> list[Row]:
    """Proxmox keeps the last status of an offline node's storages and guests for five minutes."""
    gone = offline(rows)
    return [{**row, "status": "unknown"} if row.get("node") in gone and row["type"] != "node" else row for row in rows]


def offline(rows: Iterable[Row]) -> set[str]:
    return {row["node"] for row in rows if row["type"] == "node" and row["status"] == "offline"}


def grouped(rows: Iterable[Row]) -> Iterator[list[Row]]:
    """The rows of each storage: one per node, or all of them if the nodes share it."""
    groups: dict[tuple[str, str], list[Row]] = {}
    own = (row for row in rows if row["type"] == "storage")
    for row in sorted(own, key=lambda one: (one["storage"], one["node"])):
        shared = int(row.get("shared") or 0)
        groups.setdefault((row["storage"], "" if shared else row["node"]), []).append(row)
    yield from groups.values()


def storages(rows: Iterable[Row]) -> list[Row]:
    """RV(baremetal.proxmox.usage_info#module:storages)."""
    return [_storage(group) for group in grouped(rows)]


def _storage(rows: list[Row]) -> Row:
    # an offline node has no figures
    best = max(rows, key=lambda row: int(row.get("maxdisk") or 0))
    return {
        "storage": best["storage"],
        "type": best["plugintype"],
        "nodes": [row["node"] for row in rows],
        "size": int(best.get("maxdisk") or 0),
        "used": int(best.get("disk") or 0),
        "status": best["status"],
    }
