# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Problems that an earlier step may still solve, such as a missing storage. Only the whole plan tells whether one does."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ...module_utils.core import awaited
from ..catalog.registry import POSITION
from ..steps.context import Run
from .lines import Line

ACTION = "pending"
# They bring a storage along, and their lines do not name it
_STORAGES = (
    *("pve_storage_local", "pve_storage_shared", "pve_backup_storages"),
    *("pve_ceph_external", "pve_ceph_pools", "pve_ceph_filesystems"),
)
# On a new host, these phases cannot be compared yet
_BEFORE_STORAGES = (*awaited.STORAGES, *awaited.phases("host.install", "cluster", "backup_server", "server_guest"))
_DAEMONS = {"MDS": "ceph.metadata_server", "gateway": "gateways.gateway"}


def settled(run: Run, lines: Sequence[Line]) -> Iterator[Line]:
    """A finding stays a problem, unless it names what would solve it, and an earlier line may provide that."""
    changes = [one for one in lines if one["kind"] == "change" or one["step"] == "hooks"]
    for one in lines:
        if one["action"] != ACTION:
            yield one
            continue
        absent = str(one["new"].get("absent", ""))
        # within a step, a finding only names modules that the run calls first
        earlier = [change for change in changes if POSITION[change["id"]] <= POSITION[one["id"]]]
        provided = bool(absent) and _provided(run, absent, earlier)
        # a new storage may have the file, or not
        if provided and not absent.startswith("volume "):
            continue
        uncertain = provided or _is_awaited(one, earlier) or _is_hidden(one, lines) or _joins(run, one["host"])
        yield {**one, "kind": "unknown"} if uncertain else one


def is_uncertain(one: Line) -> bool:
    return (one["kind"], one["action"]) == ("unknown", ACTION)


def _provided(run: Run, absent: str, earlier: Sequence[Line]) -> bool:
    """C(absent): the kind and the name."""
    kind, _space, name = absent.partition(" ")
    if kind == "node":
        names = {run.host(one).values["pve_host_name"] for one in run.nodes}
        return name in names and _has_any(earlier, awaited.phases("cluster"))
    if kind == "dataset":
        # the node has counted its declared datasets, and those of other nodes do not help
        return False
    if kind in _DAEMONS:
        return any(one["id"] == _DAEMONS[kind] for one in earlier)
    if kind == "volume":
        kind, name = "storage", name.partition(":")[0]
    if kind == "storage" and name in _storages(run) and _has_any(earlier, _BEFORE_STORAGES):
        return True
    created = [one["subject"].split() for one in earlier if one["action"] in ("create", "recreate", "add")]
    if kind.startswith("ceph_"):
        # file systems and erasure-coded pools bring pools that are named after them
        return any(words[0].startswith("ceph_") and name.startswith(words[-1]) for words in created)
    kinds = ("vm", "container") if kind == "guest" else (kind,)
    return any(words[0] in kinds and words[-1] == name.rpartition(" ")[2] for words in created)


def _is_awaited(finding: Line, earlier: Sequence[Line]) -> bool:
    names = finding["new"].get("awaits")
    # a hook changes its own host
    relevant = [one for one in earlier if one["step"] != "hooks" or one["host"] == finding["host"]]
    return isinstance(names, list) and _has_any(relevant, names)


def _has_any(lines: Sequence[Line], names: Sequence[str]) -> bool:
    return any(_matches(one, name) for one in lines for name in names)


def _matches(one: Line, name: str) -> bool:
    """C(name): see C(core/awaited.py). An item that is removed or made anew loses all its options."""
    if name.startswith(awaited.PHASE):
        return name.removeprefix(awaited.PHASE) in (one["step"], one["id"], one["id"].partition(".")[0])
    subject, _colon, option = name.partition(": ")
    if subject not in (one["subject"], one["subject"].partition(" ")[0]):
        return False
    return not option or one["action"] not in ("create", "update") or _differs(option, one["old"], one["new"])


def _differs(option: str, old: object, new: object) -> bool:
    """The option may be nested, as a slot is."""
    before, after = (side if isinstance(side, Mapping) else {} for side in (old, new))
    if before.get(option) != after.get(option):
        return True
    return any(_differs(option, before.get(key), after.get(key)) for key in {*before, *after})


def _is_hidden(finding: Line, lines: Sequence[Line]) -> bool:
    """Whether its step has a part that cannot be compared yet, and that may be what is missing."""
    return bool(finding["new"].get("absent")) and any(
        (one["id"], one["kind"], one["action"]) == (finding["id"], "unknown", "") for one in lines
    )


def _storages(run: Run) -> set[str]:
    rows = [row for name in run.nodes for variable in _STORAGES for row in run.host(name).values.get(variable, ())]
    return {str(row[key]) for row in rows for key in ("storage", "name") if row.get(key)}


def _joins(run: Run, name: str) -> bool:
    """Whether this host was compared in place of a cluster that it has yet to join, and that may have more."""
    members = [one for one in run.nodes if run.host(one).node.get("cluster", {}).get("member")]
    return bool(members) and name not in members
