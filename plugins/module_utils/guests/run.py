# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One run of the module C(vm) or C(container): read, plan, check and apply. All state of the run is here."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from functools import cached_property

from ..api.connection import Api
from ..backups.guards import Predecessors
from ..control.tasks import await_backup
from ..core.errors import ProxmoxError
from ..core.findings import Finding
from ..core.grouping import Sentence, collecting
from ..core.workers import Job
from ..definitions.changes import Change, Present, Wanted, judge, read_present
from ..definitions.resource import Item
from ..definitions.running_module import RunningModule
from ..guest_config.guest import BACKUP_LOCK, CONTAINER
from ..guest_config.options import parse_options
from ..history import recording
from ..resources import postponing
from ..resources.cluster import Guest
from ..resources.many_at_once import ManyAtOnce
from ..resources.planned import read_planned
from ..resources.run import ResourceModule
from ..view.cluster import ClusterView
from .apply.create import create_guest
from .apply.lock_retry import make_despite_timeouts
from .apply.remove import remove_guest
from .apply.schedule import Schedule
from .apply.session import Form, Session
from .apply.update import update_guest
from .checks.lost_guests import check_lost_guests
from .images import GuestImage, volume_id
from .logins import Logins
from .options.definition import GuestDefinition
from .planning.merge import MergeRules
from .planning.plan import plan_change
from .planning.planner import GuestPlanner
from .planning.request import GuestRequest
from .planning.settle import SettledItems, settle_items
from .reading.existing import BUSY, read_guests
from .reading.settings import GuestState
from .rebuild.progress import Rebuilds
from .report import GuestResult
from .review import Review


class GuestModule(ResourceModule):
    resource: GuestDefinition

    def result(self, module: RunningModule, api: Api, wanted: Sequence[Wanted], **limits: bool) -> dict[str, object]:
        request = GuestRequest.from_params(self.resource, module.params, wanted)
        with collecting(module.warn) as warn:
            return GuestRun(request, module, api, warn).result(request.state, wanted, **limits)


class GuestRun(ManyAtOnce):
    """C(warn) takes the warnings that are merged for many guests, and shown at the end."""

    def __init__(
        self, request: GuestRequest, module: RunningModule, api: Api, warn: Callable[[Finding | Sentence | str], None]
    ) -> None:
        super().__init__(request.definition, module, api)
        self._request = request
        self._warn = warn
        self._rebuilds = Rebuilds(request, api, module.warn, self._word)
        self._settled_items = SettledItems({}, {})
        # as they were last read
        self._present: dict[str, Present] = {}
        # as they were before the first change, once there are logins to compare
        self._existing: dict[str, Present] = {}
        self._logins = Logins(request, api, self._rebuilds.origins, module.warn)

    def _look(self) -> ClusterView:
        images = set(map(volume_id, self.api.expected(GuestImage)))
        return ClusterView(self.api, planned=replace(read_planned(self.api), images=images))

    @cached_property
    def _view(self) -> ClusterView:
        """The cluster before the first change, without the guests that are rebuilt."""
        return self._look().without(self._rebuilds.doomed)

    @cached_property
    def _review(self) -> Review:
        return Review(self._request, self.api, self._view, self._rebuilds.by_vmid)

    @cached_property
    def _schedule(self) -> Schedule:
        return Schedule(self._review.plans, self._view, self.per_node, self._rebuilds.by_vmid)

    @cached_property
    def _session(self) -> Session:
        definition, items = self._request.definition, self._settled_items.items
        return Session(self.api, definition, self.make_planner("merged", (), ()), items, self._read_guest, self._warn)

    def result(self, state: str, wanted: Sequence[Wanted], *, unlisted: bool | None = None) -> dict[str, object]:
        if state in ("gathered", "deleted") or unlisted or not self.api.installed:
            report = GuestResult(self._request.definition, super().result(state, wanted, unlisted=unlisted))
        else:
            report = self._run_with_rebuilds(state, wanted, unlisted)
        report.add_predecessors(self._review.predecessors, self._warn)
        report.add_backup_gaps(self.api, self._present, self._warn)
        if state != "gathered":
            report.warn_of_stopped_guests(self._settled_items.not_started, self._warn)
        report.warn_of_pending_settings(self._warn)
        return report.values

    def _run_with_rebuilds(self, state: str, wanted: Sequence[Wanted], unlisted: bool | None) -> GuestResult:
        rebuilds = self._rebuilds
        with rebuilds.select_guests(check_mode=self.module.check_mode):
            judge(self.module, rebuilds.review_old_guests(self._look()))
            try:
                values = super().result(state, list(map(rebuilds.rewrite_as_new, wanted)), unlisted=unlisted)
                if self._finish_interrupted_rebuilds():
                    values["after"] = self.listing(self._read().values())
                if logins := self._logins.apply(self._existing, check_mode=self.module.check_mode):
                    values |= {"changed": True, "changes": [*values["changes"], *logins]}
            except ProxmoxError as error:
                rebuilds.explain_progress(error)
                raise
        for vmid in map(str, self.api.results.get("created", ())):
            if vmid not in rebuilds.by_vmid:
                # only the last reading tells its marks
                self._record_origin(vmid, self._present.get(vmid))
        report = GuestResult(self._request.definition, values)
        report.add_outdated(self._describe_outdated_guests(), self.module.warn)
        report.add_rebuilds(rebuilds, check_mode=self.module.check_mode)
        return report

    # -- read

    def _read(self) -> dict[str, Present]:
        if not self.api.installed:
            return super()._read()
        has_begun = bool(self.done or self._rebuilds.finished)
        if has_begun:
            self._present = self._read_guests(self.named)
        else:
            self._present = self._read_guests(self.named, except_vmids=self._rebuilds.doomed)
        return self._present

    def _read_guests(self, vmids: Collection[str] | None, except_vmids: Collection[str] = ()) -> dict[str, Present]:
        definition, with_lxc_lines = self._request.definition, self._request.needs_lxc_lines
        self.api.results.pop("pending", None)
        rows = read_guests(self.api, definition, vmids, except_vmids=except_vmids, with_lxc_lines=with_lxc_lines)
        present = read_present(definition, rows)
        for vmid, guest in present.items():
            if pending := GuestState.from_row(guest.raw).pending:
                self.api.results.setdefault("pending", {})[vmid] = sorted(pending)
        return present

    def _read_guest(self, vmid: str) -> Present:
        if guest := self.read_again(vmid):
            return guest
        raise ProxmoxError("somebody has removed it.")

    def read_again(self, key: str) -> Present | None:
        return self._read_guests([key]).get(key)

    def _without_postponed(self, wanted: Sequence[Wanted]) -> Sequence[Wanted]:
        """A guest that is rebuilt is not a missing one."""
        super()._without_postponed([item for item in wanted if item.key not in self._rebuilds.by_vmid])
        if self._request.protect_backups and self.api.memory and self.api.memory.repairs:
            self._postpone_lost_guests(wanted)
        return [item for item in wanted if item.key not in self.later]

    def _postpone_lost_guests(self, wanted: Sequence[Wanted]) -> None:
        """A guest that waits for its restore must not stop a recovery."""
        known = {*ClusterView(self.api).guests.by_vmid, *self._rebuilds.by_vmid, *self.later}
        missing = [item for item in wanted if item.key not in known and not self.resource.gone(item.values)]
        if not missing or self._request.state == "deleted":
            return
        predecessors = Predecessors()
        names = {int(item.key): parse_options(item.values).name for item in missing}
        predecessors.find(self.api, self._request.definition.kind.type, names)
        for vmid, refusal in check_lost_guests(self._request, self.api, missing, predecessors):
            self.later[vmid] = f"{refusal.problem}. {refusal.hint}"
            self.api.skipped.add((Guest, vmid))
            self._warn(postponing.warning(self.resource, vmid, self.later[vmid]))

    def _wanted_and_present(self, state: str, wanted: Sequence[Wanted]) -> tuple[Sequence[Wanted], dict[str, Present]]:
        wanted, present = super()._wanted_and_present(state, wanted)
        if state == "gathered":
            return wanted, present
        busy = dict(self._rebuilds.busy)
        for vmid, guest in present.items():
            if guest.raw[BUSY]:
                busy[vmid] = guest.raw[BUSY]
        for vmid, reason in busy.items():
            self.later[vmid] = reason
            self._warn(postponing.warning(self.resource, vmid, reason))
        return [item for item in wanted if item.key not in self.later], present

    # -- plan and check

    def _settled(self, wanted: Sequence[Wanted]) -> list[Wanted]:
        judge(self.module, self._review.review_existing_guests(wanted, self._present))
        self._settled_items = settle_items(self._request.definition, wanted, self._present, self._view)
        items = list(self._settled_items.items.values())
        if self._request.definition.kind is CONTAINER and self._request.state != "gathered":
            self._existing = self._present
            judge(self.module, self._logins.review(items, self._existing))
        return items

    def make_planner(self, state: str, allow: Collection[str], keep: Collection[str]) -> GuestPlanner:
        rules = MergeRules(self._request.resets_omitted, self._view)
        return GuestPlanner(self._request.definition, state, self.version, rules, allow, keep)

    def review(self, changes: list[Change]) -> list[Change]:
        findings = list(self._review.review_changes(changes, self._settled_items.items))
        changes = list(self._review.changes.values())
        findings += self._rebuilds.review_new_guests(self._view, changes)
        if not self.module.check_mode and all(finding.warning for finding in findings):
            findings += self._rebuilds.find_rejected_settings()
        judge(self.module, findings)
        if self.api.forecast and self.module.check_mode:
            self.api.forecast.pictures.update(self._review.pictures)
        return changes

    # -- apply

    def jobs(self, changes: Sequence[Change]) -> list[Job]:
        return self._schedule.make_jobs(changes, self.make)

    def make(self, change: Change) -> None:
        if change.key in self._rebuilds.by_vmid:
            self._make_rebuild(change)
            return
        super().make(change)
        if change.action == "delete":
            self._rebuilds.forget_guest(change.key)
            self._logins.forget(change)
        elif change.action == "create":
            self._record_origin(change.key, None)

    def _make_rebuild(self, change: Change) -> None:
        """The history has one line for all steps."""
        with recording.making(self._rebuilds.declare(change.key).changes):
            if self.api.forecast:
                # it gets its old firewall back before it starts
                self.api.forecast.new_firewalls.pop(change.key, None)
            if change.action == "create":
                self._rebuilds.destroy_old_guest(change.key)
            super().make(change)
            self._rebuilds.finish_new_guest(self._session, change.key)

    def _finish_interrupted_rebuilds(self) -> bool:
        """An interrupted run may have left a guest whose own settings are complete. Return whether there was one."""
        if self.module.check_mode:
            return False
        vmids = sorted(self._rebuilds.by_vmid.keys() - self._rebuilds.finished)
        for vmid in vmids:
            self._rebuilds.finish_new_guest(self._session, vmid)
        return bool(vmids)

    def _converge(self, first: Change) -> None:
        was_repeated = make_despite_timeouts(self.api, self._schedule, first, super()._converge, self._again)
        # a later attempt may only have completed the guest
        if was_repeated and first.action == "create" and int(first.key) not in self.api.results.get("created", ()):
            self.api.results.setdefault("created", []).append(int(first.key))

    def write(self, change: Change, form: Form) -> None:
        plan = plan_change(self._request.definition.kind, change)
        if plan.existing and plan.existing.lock == BACKUP_LOCK:
            await_backup(self.api, plan.guest)
            # if the lock is gone, the run plans this change again
            raise ProxmoxError(f"it is locked ({BACKUP_LOCK}).", hint=f"{plan.guest.advise_on_lock()}.")
        if plan.is_removal:
            remove_guest(self._session, change)
            return
        if plan.is_new:
            self._review.predecessors.protect(self.api, int(change.key))
            if plan.kind is CONTAINER:
                self._logins.begin(self._settled_items.items.get(change.key, change.goal))
            create_guest(self._session, change, form)
        else:
            update_guest(self._session, change, form)
        if plan.is_new or plan.is_unfinished:
            self.api.results.setdefault("created", []).append(int(change.key))

    def _record_origin(self, vmid: str, guest: Present | None) -> None:
        try:
            self._rebuilds.origins.record(self._settled_items.items[vmid], guest)
        except ProxmoxError as error:
            self.module.warn(f"The source of {self.resource.name} {vmid} is not recorded: {error}")

    def _left_behind(self, changes: Sequence[Change], after: Mapping[str, Present]) -> dict[str, Item]:
        items = super()._left_behind(changes, after)
        for change in changes:
            if change.action == "create" and self.module.check_mode and change.goal.values.get("node"):
                items[change.key]["node"] = change.goal.values["node"]
        return items

    def _describe_outdated_guests(self) -> list[str]:
        items = []
        for vmid, item in self._settled_items.items.items():
            is_renewed = vmid in self._rebuilds.by_vmid or vmid in self._view.planned.guests
            if not (is_renewed or self.resource.gone(item.values)):
                items.append(item)
        return self._rebuilds.origins.describe_outdated(items, self._present)
