# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One run of an HA module. A change by which the manager starts or migrates a guest is checked as that start or migration.

The first module of a call that changes anything checks the settings that all three leave, so that a refusal comes before any.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from http import HTTPStatus

from ..api.connection import Api
from ..backups.jobs import ReplicationJob
from ..core.effects import INTERRUPTS, MOVES_DATA
from ..core.errors import ApiError, Refused
from ..core.findings import Finding
from ..definitions.changes import Change, judge
from ..definitions.resource import Item, Resource
from ..definitions.running_module import RunningModule
from ..guest_config.config import Section
from ..guest_config.guest import CONTAINER
from ..guest_config.storages import INACTIVE_HINT
from ..resources.relations.cluster_state import LiveState
from ..resources.relations.equipment import Equipment
from ..resources.relations.feasibility import check_picture
from ..resources.relations.picture import Picture, PlannedJob
from ..resources.relations.prediction import apply_changes, read_after_batch, read_items
from ..resources.relations.state import LiveItems
from ..resources.run import ResourceModule, Run
from ..view.cluster import ClusterView
from ..view.ha import HaService, HaStatus
from ..view.replication import guest_of
from .migrations import check_migrations
from .moves import Settings, predict_moves
from .objects import HaGroup, HaResource, HaRule
from .pins import IN_DOUBT, Rules

# In the order of Settings
_KINDS: dict[str, type[Resource]] = {"ha_resource": HaResource, "ha_group": HaGroup, "ha_rule": HaRule}


@dataclass(frozen=True)
class Consequence:
    """What HA does with a guest. C(module) and C(key): the item whose change causes that."""

    module: str
    key: str
    picture: Picture

    def __str__(self) -> str:
        guest, nodes = self.picture.guest, " or ".join(self.picture.ha_nodes)
        how = ", with a restart" if self.interrupts else ""
        return f"HA migrates {guest.title} from {guest.node} to {nodes}{how}"

    @property
    def interrupts(self) -> bool:
        return self.picture.guest.kind is CONTAINER and self.picture.ran


class HaModule(ResourceModule):
    def flow(self, module: RunningModule, api: Api) -> Run:
        return HaRun(self.resource, module, api)


class HaRun(Run):
    def review(self, changes: list[Change]) -> list[Change]:
        changes, forecast = super().review(changes), self.api.forecast
        if not (self.api.installed and forecast):
            return changes
        if forecast.ha_consequences is None:
            forecast.ha_consequences = []
            try:
                judge(self.module, list(self._check_guests(changes)))
            except ApiError as error:
                # a token that manages HA need not see the guests and their storages
                if error.status != HTTPStatus.FORBIDDEN:
                    raise
        return [self._declare_moves(change, forecast.ha_consequences) for change in changes]

    def _declare_moves(self, change: Change, consequences: list[Consequence]) -> Change:
        cause = self.resource.module, change.key
        moves = [one for one in consequences if (one.module, one.key) == cause and one.picture.ha_nodes]
        if not moves:
            return replace(change, migrates=())
        effects = (MOVES_DATA, INTERRUPTS) if any(move.interrupts for move in moves) else (MOVES_DATA,)
        guests = tuple(move.picture.guest.sid for move in moves)
        return replace(change, note="; ".join(map(str, moves)), effects=effects, migrates=guests)

    def _check_guests(self, changes: list[Change]) -> Iterator[Finding]:
        forecast = self.api.forecast
        state = LiveState(self.api, forecast, LiveItems(self.api, forecast).items)
        before, after = self._read_settings(changes)
        forecast.ha_consequences = list(_list_consequences(state, before, after))
        places = {(self.resource.module, change.key): change.where for change in changes}
        for part in forecast.parts:
            if part.name in _KINDS:
                places |= {(part.name, item.key): item.where for item in part.wanted}
        is_repair = forecast.is_recovering or bool(self.api.memory and self.api.memory.repairs)
        # a plan goes on to show the changes, on which those of the next module build
        is_plan = getattr(self.module, "pending", None) is not None
        for consequence in forecast.ha_consequences:
            cause = consequence.module, consequence.key
            where = places.get(cause) or f"{consequence.module}[{consequence.key}]"
            for finding in _check(state.view, replace(consequence.picture, where=where)):
                yield replace(
                    finding, path=where, warning=finding.warning or is_repair, pending=finding.pending or is_plan
                )

    def _read_settings(self, changes: list[Change]) -> tuple[Settings, Settings]:
        """Return those of now, and those after the call."""
        before: dict[str, Mapping[str, Item]] = {}
        after: dict[str, Mapping[str, Item]] = {}
        for name, kind in _KINDS.items():
            resource = kind()
            before[name] = after[name] = {}
            if resource.known_in(self.api.client.version):
                before[name] = after[name] = read_items(self.api, resource)
            if name == self.resource.module:
                after[name] = apply_changes(resource, before[name], changes)
            elif any(part.name == name for part in self.api.forecast.parts):
                # its own module reports why it refuses its list
                with contextlib.suppress(Refused):
                    after[name] = read_after_batch(self.api, resource)
        return Settings(*before.values()), Settings(*after.values())


def _check(view: ClusterView, picture: Picture) -> Iterator[Finding]:
    if picture.ha_nodes:
        yield from check_migrations(view, picture)
        return
    for finding in check_picture(view, picture):
        # the run does not wait for this start, and the storage may be back by then
        if finding.hint != INACTIVE_HINT:
            yield finding


def _list_consequences(state: LiveState, before: Settings, after: Settings) -> Iterator[Consequence]:
    """Leave out what HA is about to do anyway, and the guests that it has lost or that a recovery holds."""
    view, homes = state.view, {}
    for sid in {*before.resources, *after.resources}:
        possible = state.homes(sid.partition(":")[2])
        if len(possible) == 1:
            homes[sid] = min(possible)
    online = {*view.nodes.online, *view.planned.joining}.difference(view.list_drained_by_ha())
    earlier, moves = predict_moves(before, homes, online), predict_moves(after, homes, online)
    services, started = (view.ha.find_status() or HaStatus()).services, set(before.list_started())
    for sid in after.list_started():
        vmid, nodes = sid.partition(":")[2], moves.get(sid, [])
        is_moved_anew = bool(nodes) and set(nodes) != set(earlier.get(sid, ()))
        is_started_anew = sid not in started and (bool(nodes) or not _is_running(state, vmid))
        is_in_doubt = services.get(sid, HaService()).state in IN_DOUBT or vmid in view.replication.losses.guests
        if not (is_moved_anew or is_started_anew) or is_in_doubt or homes.get(sid) not in online:
            continue
        picture = state.find_picture(vmid, with_power=True)
        if picture is None and nodes and vmid in view.guests.by_vmid:
            guest = view.guests.by_vmid[vmid]
            picture = Picture(guest, Equipment(Section()), ran=guest.status == "running", is_complete=False)
        if picture is None or picture.guest.sid != sid or (picture.runs and not nodes):
            continue
        jobs = list(_list_jobs(state, vmid, homes[sid])) if nodes else []
        cause = _find_cause(sid, before, after) if nodes else (HaResource.module, sid)
        yield Consequence(*cause, replace(picture, runs=True, jobs=jobs, ha_nodes=nodes))


def _is_running(state: LiveState, vmid: str) -> bool:
    """This takes no call for the guest."""
    guest = state.view.guests.by_vmid.get(vmid)
    return vmid not in state.pictures and guest is not None and guest.status == "running"


def _list_jobs(state: LiveState, vmid: str, home: str) -> Iterator[PlannedJob]:
    existing = {job.id: state.view.replication.predict_target(job) for job in state.view.replication.list_jobs(vmid)}
    for name, job in state.items(ReplicationJob).items():
        target = existing.get(name) or job.get("target", "")
        if guest_of(name) == vmid and target != home:
            yield PlannedJob(name, target, not job.get("disable"))


def _find_cause(sid: str, before: Settings, after: Settings) -> tuple[str, str]:
    """Return the module and the identity of the changed item that is nearest to the guest."""
    rules = Rules(after.list_rules(), ())
    related = {*rules.list_bundle(sid), *rules.list_opponents(sid)}
    causes = []
    for guests in ({sid}, related):
        for name, rule in {**before.rules, **after.rules}.items():
            if guests.intersection(rule.get("resources", ())) and before.rules.get(name) != after.rules.get(name):
                causes.append((name not in after.rules, HaRule.module, name))
    group = after.resources[sid].get("group", "")
    if before.groups.get(group) != after.groups.get(group):
        causes.append((False, HaGroup.module, group))
    for other in (sid, *sorted(related)):
        if before.resources.get(other) != after.resources.get(other):
            causes.append((False, HaResource.module, other))
    # a rule that goes only makes way
    _goes, module, key = min(causes, key=lambda cause: cause[0], default=(False, HaResource.module, sid))
    return module, key
