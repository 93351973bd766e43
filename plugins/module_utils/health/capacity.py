# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How full the storages of a cluster are."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from ..api.client import Client
from .trouble import Trouble, key_of

Row = dict[str, Any]
FULL_PERCENT = 85
# A storage that hovers around the limit is one trouble, not many
_RELIEF_PERCENT = 3


def resources(client: Client) -> list[Row]:
    """Proxmox keeps the last status of an offline node's storages and guests for five minutes."""
    rows = client.get("/cluster/resources")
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


def filling(
    found: Iterable[Mapping[str, Any]], percent: int = FULL_PERCENT, known: Collection[str] = ()
) -> Iterator[Trouble]:
    """C(known): the keys of the troubles so far. Such a storage stays full while nobody can tell."""
    for one in found:
        node = "" if len(one["nodes"]) > 1 else one["nodes"][0]
        key, name = key_of("storage", one["storage"], node), f"Storage {one['storage']}{f' on {node}' if node else ''}"
        limit = percent - (_RELIEF_PERCENT if key in known else 0)
        if one["size"] and 100 * one["used"] > limit * one["size"]:
            yield Trouble(key, f"{name} is {round(100 * one['used'] / one['size'])}% full")
        elif not one["size"] and key in known:
            yield Trouble(key, f"{name} was nearly full")
