# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What stands against the changes of guests, and the order in which they are made."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...api.connection import Api
from ...core.changes import Change
from ...core.findings import Finding, missing
from ...core.kinds import read_bool
from ...core.resource import Item
from .. import linked_clones
from ..backups import guards
from ..cluster import KINDS
from ..relations import guest_vlans
from ..relations.state import State
from ..replication.removal import ReplicaRemoval
from . import (
    creation,
    impact,
    located,
    moving,
    newcomers,
    owned_volumes,
    pool_membership,
    rewriting,
    storage_choice,
    volume_checks,
)
from .active_storages import ActiveStorages
from .clone_sources import CloneSources
from .cloning import Cloning
from .drained import DrainedNodes
from .goal import GuestGoal
from .images import GuestImage, volume_id
from .placement import Files, Placement
from .review import Review
from .startup import in_startup_order
from .stray_volumes import StrayVolumes
from .summary import of_new


class GuestChecks(GuestGoal):
    """The part of a guest's definition that judges a plan before its first change."""

    gathers = False
    _review: Review | None = None
    _pool_losses: Mapping[str, str] = {}

    def ignored(self, api: Api, items: Sequence[Any]) -> Iterable[Finding]:
        yield from super().ignored(api, items)
        self._review = Review(self, api, items)
        if not self.gathers:
            yield from self._review.existing(self._rows)

    def advice(self, item: Item) -> Iterator[Finding]:
        """Warnings about a whole item."""
        yield from ()

    def fit(self, change: Any, architecture: str | None) -> Iterable[Finding]:
        """Adjust a new guest to the architecture of its node. Proxmox names none for x86."""
        return ()

    def check(self, item: Item) -> Iterable[Finding]:
        for place, entry in self.volumes(item):
            wrong = [name for name in ("storage", "size") if name in entry and "source" in entry]
            yield from (Finding(f"{place}.{name}", "cannot be combined with source") for name in wrong)
        if item.get("template") and item.get("running"):
            yield Finding("running", "a template cannot run")
        yield from creation.unknown_paths(item, [one.option for one in self.fields], self.parts)

    def cautions(self, state: State, places: Mapping[str, str]) -> Iterable[Finding]:
        return guest_vlans.findings(state, places)

    def arrange(self, changes: Sequence[Any], present: Mapping[str, Any]) -> Sequence[Any]:
        """A template can only be removed after its linked clones, whose volumes are named after it."""
        gone = [change for change in changes if change.action == "delete"]
        self._removed = {change.key for change in gone}
        # an update may be planned again, and the combined devices no longer say what null takes away
        changes = [
            replace(one, wanted=self._given.get(one.key, one.wanted)) if one.action == "update" else one
            for one in changes
        ]
        templates = {one.key: linked_clones.templates_of(one.present.raw["texts"].values()) for one in gone}
        ordered: list[Any] = []

        def add(change: Any) -> None:
            if change not in ordered:
                for other in gone:
                    if other is not change and change.key in templates[other.key]:
                        add(other)
                ordered.append(change)

        for change in gone:
            add(change)
        return in_startup_order([change for change in changes if change.action != "delete"]) + ordered

    def summary(self, change: Change) -> str:
        if change.action != "create":
            return self._pool_losses.get(change.key, "")
        return of_new(self.predicted(change), self.parts)

    def predicted(self, change: Change) -> Item:
        """Return the options of a new guest, with those that it inherits."""
        # before Proxmox VE is installed, nothing is reviewed
        predicted = self._review.predicted(change.key) if self._review else None
        return predicted or change.goal.values

    def effects(self, change: Any) -> Iterable[str]:
        return impact.of_change(change, self.type, self.parts)

    def held(self, row: Mapping[str, Any]) -> str | None:
        return "it is protected. Set protection: false first" if read_bool(row.get("protection", 0)) else None

    def consent(self, key: str, row: Mapping[str, Any]) -> str:
        return f"{key} {row.get(self.title, '')}".strip()

    def early_problems(self, api: Api, changes: Sequence[Any]) -> Iterable[Finding]:
        return storage_choice.on_debian(self, api, changes)

    def problems(self, api: Api, changes: Sequence[Change]) -> Iterable[Finding]:
        yield from storage_choice.advised(self, api, super().problems(api, changes))
        drained = DrainedNodes(api)
        for change in changes:
            yield from self._other_name(change)
            yield from self._foreign_lock(change)
        for change in changes:
            if change.action != "delete":
                yield from self._setting_problems(api, change, drained)
        yield from self._pool_problems(api, changes)
        yield from self._volume_problems(api, changes)
        yield from self._removal_problems(api, [change for change in changes if change.action == "delete"])
        review = self._review or Review(self, api, ())
        yield from self._creation_problems(api, changes, drained, review)
        if any(change.action != "delete" for change in changes):
            yield from review.addresses(changes)

    def _other_name(self, change: Change) -> Iterator[Finding]:
        """A guest with another name than its item is probably not the one that was meant."""
        if not (change.present and change.wanted):
            return
        name = change.present.raw.get(self.title)
        if not name:
            return
        if change.action == "update" and self.title in change.to_set and not change.goal.values.get("rename"):
            problem = f"already used by the {self.name} {name} on {change.present.raw['location']}"
            yield change.finding("vmid", problem, f"To rename that {self.name}, set rename: true")
        if change.action == "delete" and change.goal.values.get(self.title) not in (None, name):
            yield change.finding("vmid", f"belongs to the {self.name} {name}", "Correct the VMID or the name")

    def _foreign_lock(self, change: Change) -> Iterator[Finding]:
        """Only a warning, because its task may end in time. The run waits for a backup, and a start resumes a hibernated VM."""
        lock = change.present.raw["lock"] if change.present else None
        if lock in (None, "backup"):
            return
        only_switches = change.action == "delete" or ({*change.to_set, *change.to_unset} == {"running"})
        if lock == "suspended" and only_switches:
            return
        tool = "pct" if self.type == "lxc" else "qm"
        problem = f"the {self.name} is locked ({lock}), so Proxmox refuses this change"
        hint = f"Wait until its task has ended. If none is running, remove the lock with '{tool} unlock {change.key}'"
        yield change.finding("", problem, hint, warning=True)

    def _setting_problems(self, api: Api, change: Change, drained: DrainedNodes) -> Iterator[Finding]:
        item = {**(change.present.values if change.present else {}), **change.to_set}
        for finding in self.advice(item):
            yield finding.inside(change.where)
        yield from moving.obstacles(change, self.type, self.parts)
        yield from moving.leftovers(api, change, self.type, self.parts)
        yield from moving.failing_jobs(api, change, self.parts)
        yield from rewriting.unreadable(change, self.parts)
        # the start that completes an interrupted creation cannot be left out
        if change.present and change.to_set.get("running"):
            reason = drained.reasons.get(change.present.raw["location"])
            if reason:
                yield change.finding("running", reason, "End the maintenance first")

    def _pool_problems(self, api: Api, changes: Sequence[Change]) -> Iterator[Finding]:
        yield from pool_membership.find_missing_pools(api, changes)
        self._pool_losses = pool_membership.describe_losses(api, changes)
        for change in changes:
            if change.key in self._pool_losses:
                yield change.finding("pool", self._pool_losses[change.key], warning=True)

    def _volume_problems(self, api: Api, changes: Sequence[Change]) -> Iterator[Finding]:
        volumes = volume_checks.VolumeChecks(api, self.type, self.parts)
        for change in changes:
            if change.action == "delete":
                yield from volume_checks.of_removal(api, change, self._removed)
            elif change.present or not self.copied(change.goal.values):
                yield from volumes.findings(change)
        yield from owned_volumes.of_removals(api, self.type, self.parts, changes)

    def _removal_problems(self, api: Api, removals: Sequence[Any]) -> Iterator[Finding]:
        if removals and api.options.get("require_backup") is not None:
            yield from guards.unsaved(api, self.type, removals, api.options["require_backup"])
        for change in removals:
            replicas = ReplicaRemoval(api, change.present.raw["location"], self.type, int(change.key))
            yield from (one.inside(change.where) for one in replicas.warnings())

    def _creation_problems(
        self, api: Api, changes: Sequence[Change], drained: DrainedNodes, review: Review
    ) -> Iterator[Finding]:
        """Also chooses the nodes of the new guests."""
        new = [change for change in changes if change.action == "create"]
        if not new:
            return
        if api.options.get("protect_backups"):
            yield from self._lost_predecessors(api, new)
        rows = api.get("/cluster/resources")
        guests = _guests_by_vmid(rows)
        known = {*self._given, *self._removed, *(api.options.get("keep") or ())}
        unique = [one for one in new if one.goal.values.get("unique_name")]
        yield from newcomers.namesakes(self, api, unique, guests, known)
        files = Files(api, {volume_id(one) for one in api.expected(GuestImage)})
        yield from drained.divert_clones(new, rows)
        yield from newcomers.place(self, api, new, Placement(rows, drained.reasons), files, ActiveStorages(api, rows))
        yield from self._unfit_architectures(api, new, rows)
        cloning = Cloning(self, api)
        yield from cloning.obstacles(changes)
        yield from review.new(changes, cloning)
        sources = CloneSources(self, api, list(self._given.values()))
        yield from newcomers.outside_next_id(api, [one for one in new if one.key not in guests])
        yield from newcomers.clones_to_older_nodes(api, new, rows)
        own = {change.key for change in new}
        for vmid, row in guests.items():
            if row["type"] == self.type:
                own.add(vmid)
        strays = StrayVolumes(api, rows)
        for change in new:
            yield from _taken_vmid(change, guests)
            if change.key not in guests and change.key not in self.rebuilt:
                storages = {storage for _place, storage in self.storages(self.predicted(change))}
                name = str(change.goal.values.get(self.title) or "")
                yield from strays.check(change, name, self._node(api, change), storages)
            if reason := drained.reasons.get(change.goal.values.get("node", "")):
                yield change.finding("node", reason, "End the maintenance first, or choose another node")
            yield from self._missing_source(change, own, sources)
            yield from self._missing_files(change, self._node(api, change), files)

    def _lost_predecessors(self, api: Api, new: Sequence[Change]) -> Iterator[Finding]:
        names = {}
        for change in new:
            names[int(change.key)] = str(change.goal.values.get(self.title) or "")
        yield from self.predecessors.find(api, self.type, names)

    def _unfit_architectures(self, api: Api, new: Sequence[Change], rows: Sequence[located.Row]) -> Iterator[Finding]:
        architectures = {row["node"]: row.get("host-arch") for row in rows if row["type"] == "node"}
        for change in new:
            yield from self.fit(change, architectures.get(self._node(api, change)))

    def _missing_source(self, change: Change, vmids: set[str], sources: CloneSources) -> Iterator[Finding]:
        source = change.goal.values.get("clone")
        if isinstance(source, str):
            yield from sources.unresolved(change)
        elif source and str(source) not in vmids:
            yield change.finding("clone", missing(self.name, source, vmids), pending=True, absent=f"guest {source}")

    def _missing_files(self, change: Change, node: str, files: Files) -> Iterator[Finding]:
        for place, volume in self.files(change.goal.values):
            volumes = files.beside(node, volume)
            if volume not in volumes:
                problem = f"{missing('volume', volume, volumes)} on {node}"
                yield change.finding(place, problem, pending=True, absent=f"volume {volume}")


def _guests_by_vmid(rows: Sequence[located.Row]) -> dict[str, located.Row]:
    return {str(row["vmid"]): row for row in rows if row["type"] in KINDS}


def _taken_vmid(change: Change, guests: Mapping[str, Mapping[str, Any]]) -> Iterator[Finding]:
    if change.key in guests:
        row = guests[change.key]
        whom = f"the {KINDS[row['type']]} {row.get('name', '')}".strip()
        yield change.finding("vmid", f"already used by {whom} on {row['node']}")
