# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backup jobs that defeat each other, or that their storage defeats (PVE/VZDump.pm).

After each backup, a job prunes all backups of that guest on the storage: with its own retention, or else with the storage's.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import permutations

from ..access.pools import Pool
from ..core.findings import Finding, first_of, listed
from ..definitions.resource import Item
from ..resources.relations import losses
from ..resources.relations.cluster_state import State
from ..resources.relations.losses import Loss
from ..storage.resources.storage import Storage
from . import pruning

# By type, the settings that say where a storage has its backups
_LOCATION = {
    "pbs": ("server", "datastore", "namespace"),
    "nfs": ("server", "export", "content_dirs"),
    "cifs": ("server", "share", "subdir", "content_dirs"),
    "dir": ("path", "nodes", "content_dirs"),
}
_MOST_NAMED = 5


@dataclass(frozen=True)
class Setup:
    """The backup jobs and the storages at one moment, by ID."""

    jobs: Mapping[str, Item]
    storages: Mapping[str, Item]

    @property
    def enabled(self) -> dict[str, Item]:
        return {name: job for name, job in sorted(self.jobs.items()) if job.get("enabled", True)}

    def get_storage(self, job: Item) -> Item:
        return self.storages.get(_target(job), {})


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
    setup = Setup(jobs, state.items(Storage))
    for name, place in sorted(places.items()):
        storage = setup.get_storage(jobs[name])
        if jobs[name].get("enabled", True) and _takes_backups(storage):
            yield from (one.inside(place) for one in _failures(jobs[name], storage))
    yield from losses.as_findings(list_losses(state, setup), places, warning=True)


def list_losses(state: State, setup: Setup, compared: Sequence[Item] = ()) -> Iterator[Loss]:
    """C(compared): the jobs of another setup, so that the causes of both distinguish the same guests and nodes."""
    for name, job in setup.enabled.items():
        yield from _list_unavailable(state, name, job, setup.get_storage(job))
        yield from _list_skipped(state, setup, name)
    by_location: dict[str, dict[str, Item]] = {}
    for name, job in setup.enabled.items():
        # /etc/vzdump.conf decides for a job that names neither
        inherits = job.get("storage") in setup.storages
        if inherits or "prune_backups" in job:
            by_location.setdefault(_location(job, setup.get_storage(job)), {})[name] = job
    for together in by_location.values():
        if len(together) > 1:
            yield from _list_conflicts(state, Setup(together, setup.storages), [*setup.jobs.values(), *compared])


def compare(state: State, before: Setup, after: Setup) -> tuple[list[Loss], list[Loss]]:
    """Return the losses of both setups."""
    earlier = list_losses(state, before, list(after.jobs.values()))
    later = list_losses(state, after, list(before.jobs.values()))
    return list(earlier), list(later)


def _takes_backups(storage: Item) -> bool:
    """A storage without this content type has a finding of its own."""
    return "backup" in storage.get("content", ["backup"])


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
    inherits = bool(keep) and not job.get("prune_backups")
    if inherits:
        title += " with the storage's retention"
    return pruning.Job(title, str(job.get("schedule")), keep, saves=not job.get("protected"), inherits=inherits)


def _failures(job: Item, storage: Item) -> Iterator[Finding]:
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


def _list_unavailable(state: State, name: str, job: Item, storage: Item) -> Iterator[Loss]:
    if storage.get("disable") or not storage.get("nodes") or not _takes_backups(storage):
        return
    lacking = _nodes(state, job) - set(storage["nodes"])
    if lacking:
        yield Loss(
            [name],
            frozenset((name, "storage", node) for node in lacking),
            f"{_target(job)} is not available on {listed(sorted(lacking))}, so guests there get no backup from job {name}",
            "Extend nodes of the storage, or limit the job to one of them with node",
            "storage",
        )


def _nodes(state: State, job: Item) -> set[str]:
    """Return the nodes on which a job is known to run."""
    if job.get("node"):
        return {job["node"]}
    if _Guest().is_in(job):
        return state.nodes()
    nodes = set()
    for guest in _guests(state, [job]):
        if guest.is_in(job) and (home := _find_home(state, guest)):
            nodes.add(home)
    return nodes


def _find_home(state: State, guest: _Guest) -> str | None:
    if guest.vmid is None:
        return None
    homes = state.homes(str(guest.vmid))
    return min(homes) if len(homes) == 1 else None


def _list_skipped(state: State, setup: Setup, name: str) -> Iterator[Loss]:
    """A job with C(node) silently skips a listed guest on another node. Each node may have a job of its own for that guest."""
    job = setup.jobs[name]
    if not (job.get("node") and job.get("vmid")):
        return
    jobs = list(setup.enabled.values())
    skipped: dict[str, list[_Guest]] = {}
    for guest in _guests(state, jobs):
        home = _find_home(state, guest) if guest.is_in(job) else None
        if not home:
            continue
        if not any(guest.is_in(other) and other.get("node") in (None, home) for other in jobs):
            skipped.setdefault(home, []).append(guest)
    for home, guests in sorted(skipped.items()):
        yield Loss(
            [name],
            frozenset((name, "node", guest.vmid) for guest in guests),
            f"job {name} only runs on {job['node']}, so it skips {_named(guests)} on {home}, which no other job backs up",
            "Set node: null, or add a job for that node",
            "node",
        )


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


def _groups(
    state: State, jobs: Mapping[str, Item], selecting: Sequence[Item]
) -> dict[tuple[str, ...], list[tuple[_Guest, str | None]]]:
    """Return the guests, each with a node, by the jobs that back them up there. C(selecting) tells them apart."""
    groups: dict[tuple[str, ...], list[tuple[_Guest, str | None]]] = {}
    nodes = [None, *sorted({job["node"] for job in selecting if job.get("node")})]
    for guest in _guests(state, selecting):
        for node in nodes:
            names = tuple(name for name, job in jobs.items() if guest.is_in(job) and job.get("node") in (None, node))
            groups.setdefault(names, []).append((guest, node))
    return groups


def _list_defeats(runs: Mapping[str, pruning.Job]) -> Iterator[Hashable]:
    for victim, other in permutations(runs, 2):
        if not runs[victim].saves:
            continue
        for shortfall in pruning.list_shortfalls(runs[victim], runs[other]):
            yield victim, other, shortfall
        if pruning.crowds_out(runs[victim], runs[other]):
            yield victim, other, runs[victim].keep["keep_last"]


def _list_conflicts(state: State, setup: Setup, selecting: Sequence[Item]) -> Iterator[Loss]:
    """C(setup) has the jobs of one location."""
    for names, members in _groups(state, setup.jobs, selecting).items():
        runs = {name: as_run(setup.jobs[name], setup.get_storage(setup.jobs[name])) for name in names}
        defeats = list(_list_defeats(runs))
        if not defeats:
            continue
        group = list(runs.values())
        targets = " and ".join(sorted({_target(setup.jobs[name]) for name in names}))
        guests = _named([guest for guest, _node in members])
        yield Loss(
            names,
            frozenset((defeat, member) for defeat in defeats for member in members),
            f"{' and '.join(map(str, group))} back up {guests} to {targets}, and Proxmox prunes by guest, not by job",
            f"Give the jobs one retention, such as {pruning.combined(group)}, or separate guests or storages",
            forecast=partial(pruning.forecast, group),
        )


def _named(guests: Sequence[_Guest]) -> str:
    vmids = list(dict.fromkeys(guest.vmid for guest in guests))
    if None in vmids:
        return "the same guests"
    return f"guest{'s' * (len(vmids) > 1)} {first_of(vmids, _MOST_NAMED)}"
