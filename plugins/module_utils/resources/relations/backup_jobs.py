# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backup jobs that defeat each other, or that their storage defeats (PVE/VZDump.pm).

After each backup, a job prunes all backups of that guest on the storage: with its own retention, or else with the storage's.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from ...core.findings import Finding, listed
from ...core.resource import Item
from ..access.pools import Pool
from ..storage import Storage
from . import pruning
from .cluster_state import State

# By type, the settings that say where a storage has its backups
_LOCATION = {
    "pbs": ("server", "datastore", "namespace"),
    "nfs": ("server", "export", "content_dirs"),
    "cifs": ("server", "share", "subdir", "content_dirs"),
    "dir": ("path", "nodes", "content_dirs"),
}
_MOST_NAMED = 5
# A forecast over several years takes up to a second
_MOST_FORECASTS = 3


@dataclass(frozen=True)
class _Guest:
    """Without a VMID, it stands for all guests that no job names."""

    vmid: int | None = None
    pool: str | None = None

    def is_in(self, job: Item) -> bool:
        if job.get("pool"):
            return bool(job["pool"] == self.pool)
        if job.get("vmid"):
            return self.vmid in _vmids(job, "vmid")
        return bool(job.get("all") or job.get("exclude")) and self.vmid not in _vmids(job, "exclude")


def _vmids(item: Item, option: str) -> list[int]:
    """A list that Proxmox has stored and that cannot be read stays a text."""
    value = item.get(option)
    return value if isinstance(value, list) else []


def findings(state: State, jobs: Mapping[str, Item], places: Mapping[str, str]) -> Iterator[Finding]:
    for name, place in sorted(places.items()):
        storage = state.items(Storage).get(_target(jobs[name]), {})
        # a storage without this content type has a finding of its own
        if jobs[name].get("enabled", True) and "backup" in storage.get("content", ["backup"]):
            yield from (one.inside(place) for one in _failures(state, jobs[name], storage))
    yield from _all_conflicts(state, jobs, places)


def of_storages(state: State, jobs: Mapping[str, Item], places: Mapping[str, str]) -> Iterator[Finding]:
    """Judge the jobs that inherit their retention from the storages in C(places)."""
    heirs = {}
    for name, job in jobs.items():
        if job.get("storage") in places and not job.get("prune_backups"):
            heirs[name] = places[job["storage"]]
    return _all_conflicts(state, jobs, heirs)


def _all_conflicts(state: State, jobs: Mapping[str, Item], places: Mapping[str, str]) -> Iterator[Finding]:
    storages = state.items(Storage)
    by_location: dict[str, dict[str, Item]] = {}
    for name, job in sorted(jobs.items()):
        if not job.get("enabled", True):
            continue
        storage = storages.get(_target(job))
        # /etc/vzdump.conf decides for a job that names neither
        inherits = "storage" in job and storage is not None
        if inherits or "prune_backups" in job:
            by_location.setdefault(_location(job, storage or {}), {})[name] = job
    for together in by_location.values():
        if len(together) > 1:
            yield from _conflicts(state, together, places)


def _target(job: Item) -> str:
    return str(job.get("storage") or job.get("dumpdir") or "local")


def _location(job: Item, storage: Item) -> str:
    """Two storages can be the same place."""
    settings = [storage.get(name) for name in _LOCATION.get(storage.get("type", ""), ())]
    return repr(settings) if settings and settings[0] else _target(job)


def _retention(job: Item, storage: Item) -> dict[str, int]:
    inherited = storage.get("prune_backups") or {"keep_last": storage.get("maxfiles")}
    return pruning.counts(job.get("prune_backups") or inherited)


def as_run(job: Item, storage: Item) -> pruning.Job:
    """Return what each run of a backup job does."""
    keep = _retention(job, storage) if job.get("remove", True) else {}
    title = f"job {job['id']}"
    if keep and not job.get("prune_backups"):
        title += " with the storage's retention"
    return pruning.Job(title, str(job.get("schedule")), keep, saves=not job.get("protected"))


def _failures(state: State, job: Item, storage: Item) -> Iterator[Finding]:
    limit = sum(_retention(job, storage).values())
    most_protected = storage.get("max_protected_backups", -1)
    if job.get("protected") and most_protected != -1:
        problem = f"the job fails once a guest has {most_protected} protected backups on {_target(job)}"
        yield Finding("protected", problem, "Remove old ones in time, or raise max_protected_backups", warning=True)
    if limit and job.get("remove") is False and not job.get("protected"):
        problem = f"without pruning, the retention is a limit: the job fails once a guest has {limit} backups"
        yield Finding("remove", problem, "Set prune_backups: {keep_all: true} instead", warning=True)
    if storage.get("disable"):
        yield Finding("storage", f"{_target(job)} is disabled, so the job fails", warning=True)
    elif storage.get("nodes") and (lacking := _nodes(state, job) - set(storage["nodes"])):
        problem = f"{_target(job)} is not available on {listed(sorted(lacking))}, so guests there get no backup"
        yield Finding("storage", problem, "Extend nodes of the storage, or limit the job to one of them", warning=True)


def _nodes(state: State, job: Item) -> set[str]:
    """Return the nodes on which a job is known to run."""
    if job.get("node"):
        return {job["node"]}
    return state.nodes() if _Guest().is_in(job) else set()


def _guests(state: State, jobs: Sequence[Item]) -> list[_Guest]:
    """Return a guest for each way in which the jobs can select one."""
    named = {vmid: _Guest(vmid) for job in jobs for vmid in (*_vmids(job, "vmid"), *_vmids(job, "exclude"))}
    others = [_Guest()]
    for pool in sorted({job["pool"] for job in jobs if job.get("pool")}):
        members = _vmids(state.items(Pool).get(pool, {}), "vms")
        named.update({vmid: _Guest(vmid, pool) for vmid in members})
        if not members:
            others.append(_Guest(pool=pool))
    return [*others, *(named[vmid] for vmid in sorted(named))]


def _groups(state: State, jobs: Mapping[str, Item]) -> dict[tuple[str, ...], list[_Guest]]:
    """Return the guests by the jobs that back them up on the same node."""
    groups: dict[tuple[str, ...], list[_Guest]] = {}
    nodes = sorted({job["node"] for job in jobs.values() if job.get("node")}) or [None]
    for guest in _guests(state, list(jobs.values())):
        for node in nodes:
            names = tuple(name for name, job in jobs.items() if guest.is_in(job) and job.get("node") in (None, node))
            groups.setdefault(names, []).append(guest)
    return groups


def _conflicts(state: State, jobs: Mapping[str, Item], places: Mapping[str, str]) -> Iterator[Finding]:
    runs = {name: as_run(job, state.items(Storage).get(_target(job), {})) for name, job in jobs.items()}
    conflicts = 0
    for names, guests in _groups(state, jobs).items():
        own = [name for name in names if name in places]
        group = [runs[name] for name in names]
        if not own or not pruning.defeat(group, [one for one in group if one.saves]):
            continue
        targets = " and ".join(sorted({_target(jobs[name]) for name in names}))
        problem = (
            f"{' and '.join(map(str, group))} back up {_named(guests)} to {targets},"
            " and Proxmox prunes by guest, not by job"
        )
        conflicts += 1
        if conflicts <= _MOST_FORECASTS and (left := pruning.remains(group)):
            problem += f". Of a guest's backups, {left}"
        hint = f"Give the jobs one retention, such as {pruning.combined(group)}, or separate guests or storages"
        yield Finding(places[own[0]], problem, hint, warning=True)


def _named(guests: Sequence[_Guest]) -> str:
    vmids = list(dict.fromkeys(guest.vmid for guest in guests))
    if None in vmids:
        return "the same guests"
    more = f" and {len(vmids) - _MOST_NAMED} more" if len(vmids) > _MOST_NAMED else ""
    return f"guest{'s' * (len(vmids) > 1)} {listed(vmids[:_MOST_NAMED])}{more}"
