# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The finished snapshots in a tree of namespaces (src/api2/admin/datastore.rs)."""

from __future__ import annotations

import time
from collections.abc import Mapping
from typing import Any, NamedTuple, Protocol

# They differ between two copies of a snapshot: the manifest has notes and verification results, and the log comes later
_OWN_FILES = ("index.json.blob", "client.log.blob")


class Reader(Protocol):
    def get(self, path: str, /, **params: Any) -> Any:
        pass


class Group(NamedTuple):
    ns: str
    type: str
    id: str

    @property
    def params(self) -> dict[str, str | None]:
        return {"ns": self.ns or None, "backup-type": self.type, "backup-id": self.id}

    def __str__(self) -> str:
        return joined(self.ns, self.type, self.id)


class Snapshot(NamedTuple):
    group: Group
    time: int

    @property
    def stamp(self) -> str:
        return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self.time))

    def __str__(self) -> str:
        return f"{self.group}/{self.stamp}"


# Rows of the API
Contents = dict[Snapshot, Mapping[str, Any]]


def joined(*parts: str) -> str:
    return "/".join(filter(None, parts))


def inside(ns: str, top: str) -> bool:
    return not top or f"{ns}/".startswith(f"{top}/")


def namespaces(api: Reader, store: str, top: str, depth: int | None = None) -> list[str]:
    """Relative to C(top), which is the empty name. None at all if it does not exist."""
    names = [row["ns"] for row in api.get(f"/admin/datastore/{store}/namespace") if inside(row["ns"], top)]
    relative = [name[len(top) :].lstrip("/") for name in names]
    return sorted(name for name in relative if depth is None or not name or name.count("/") < depth)


def snapshots(api: Reader, store: str, top: str, depth: int | None = None, *, under: str | None = None) -> Contents:
    """C(under): name them as if the tree began at this namespace. One without a manifest has no size."""
    found: Contents = {}
    for name in namespaces(api, store, top, depth):
        for row in api.get(f"/admin/datastore/{store}/snapshots", ns=joined(top, name) or None):
            if "size" in row:
                group = Group(joined(top if under is None else under, name), row["backup-type"], row["backup-id"])
                found[Snapshot(group, row["backup-time"])] = row
    return found


def lacking(source: Contents, target: Contents) -> list[Snapshot]:
    """Those of the source that the target does not have with the same archives."""
    return sorted(one for one, row in source.items() if one not in target or _archives(target[one]) != _archives(row))


def _archives(row: Mapping[str, Any]) -> dict[str, object]:
    return {one["filename"]: one.get("size") for one in row["files"] if one["filename"] not in _OWN_FILES}
