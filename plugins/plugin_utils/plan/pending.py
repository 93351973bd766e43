# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Problems that an earlier step may still solve, such as a missing storage. Only the whole plan tells whether one does."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..phases.context import Run
from ..phases.registry import POSITION
from .lines import Line

ACTION = "pending"
# They bring a storage along, and their lines do not name it
_STORAGES = (
    *("pve_storage_local", "pve_storage_shared", "pve_backup_storages"),
    *("pve_ceph_external", "pve_ceph_pools", "pve_ceph_filesystems"),
)


def settled(run: Run, lines: Sequence[Line]) -> Iterator[Line]:
    """Without those for something that the run provides. One that names nothing becomes uncertain after any change."""
    if not any(one["action"] == ACTION for one in lines):
        yield from lines
        return
    changes = [one for one in lines if one["kind"] == "change"]
    first = min((POSITION[one["id"]] for one in changes), default=len(POSITION))
    # what a step has not compared may be what is missing
    incomplete = {one["id"] for one in lines if (one["kind"], one["action"]) == ("unknown", "")}
    for one in lines:
        absent = str(one["new"].get("absent", "")) if one["action"] == ACTION else ""
        prepared = first < POSITION[one["id"]]
        provided = bool(absent) and _provided(run, absent, changes, prepared=prepared)
        # a new storage may have the file, or not
        if provided and not absent.startswith("volume "):
            continue
        uncertain = one["action"] == ACTION and (
            provided
            or one["id"] in incomplete
            or _joins(run, one["host"])
            or (prepared and not absent)
            or (absent.startswith("dataset ") and _follows_hook(one, lines))
        )
        yield {**one, "kind": "unknown"} if uncertain else one


def _provided(run: Run, absent: str, changes: Sequence[Line], *, prepared: bool) -> bool:
    """C(absent): the kind and the name. C(prepared): an earlier step changes something."""
    kind, _space, name = absent.partition(" ")
    if kind == "node":
        return prepared and name in {run.host(one).values["pve_host_name"] for one in run.nodes}
    if kind == "dataset":
        # the node has counted its declared datasets, and those of other nodes do not help
        return False
    if kind == "volume":
        kind, name = "storage", name.partition(":")[0]
    if kind == "storage" and prepared and name in _storages(run):
        return True
    created = [one["subject"].split() for one in changes if one["action"] in ("create", "recreate", "add")]
    if kind.startswith("ceph_"):
        # file systems and erasure-coded pools bring pools that are named after them
        return any(words[0].startswith("ceph_") and name.startswith(words[-1]) for words in created)
    kinds = ("vm", "container") if kind == "guest" else (kind,)
    return any(words[0] in kinds and words[-1] == name.rpartition(" ")[2] for words in created)


def _follows_hook(one: Line, lines: Sequence[Line]) -> bool:
    """Whether the user's own tasks run before the resources on this host. They may create a dataset or a directory."""
    hooks = [other for other in lines if (other["step"], other["host"]) == ("hooks", one["host"])]
    return any(POSITION[hook["id"]] < POSITION[one["id"]] for hook in hooks)


def _storages(run: Run) -> set[str]:
    rows = [row for name in run.nodes for variable in _STORAGES for row in run.host(name).values.get(variable, ())]
    return {str(row[key]) for row in rows for key in ("storage", "name") if row.get(key)}


def _joins(run: Run, name: str) -> bool:
    """Whether this host was compared in place of a cluster that it has yet to join, and that may have more."""
    members = [one for one in run.nodes if run.host(one).node.get("cluster", {}).get("member")]
    return bool(members) and name not in members
