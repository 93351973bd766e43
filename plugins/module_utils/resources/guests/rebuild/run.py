# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The flow of the modules C(vm) and C(container), with rebuilds and the records of new guests.

A rebuild is planned as the creation of a guest in a cluster without the old one, so every check of a new guest applies to it.
"""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ....api.connection import Api
from ....core.changes import Change, Present, Wanted, judge
from ....core.errors import ProxmoxError, Refused
from ....core.findings import Finding
from ....core.history import recording
from ....core.options import Options
from ....lease.lock import held
from ... import postponing
from ...cluster import Guest
from ..origins import Origins
from ..owned_volumes import OtherUsers
from ..parallel_run import ParallelGuests
from ..writing import GuestWriter
from . import guards, lines, trial
from .journal import Rebuild
from .steps import Steps
from .supplies import Supplies
from .survey import Survey


class GuestApi(Api):
    """C(doomed): the VMIDs that the list of the cluster's resources leaves out."""

    doomed: Collection[str] = ()

    def get(self, path: str, /, **params: Any) -> Any:
        answer = super().get(path, **params)
        if self.doomed and path == Guest.path:
            return [row for row in answer if str(row.get("vmid")) not in self.doomed]
        return answer


class GuestRun(ParallelGuests):
    resource: GuestWriter
    api: GuestApi

    def __init__(self, resource: GuestWriter, module: Options, api: GuestApi) -> None:
        super().__init__(resource, module, api)
        self._origins = Origins(resource, api)
        self._requests = Survey(resource, api, module.warn)
        self._steps = Steps(resource, api, self._requests, self._origins)
        self._rebuilds: dict[str, Rebuild] = {}
        self._creations: dict[str, Change] = {}
        self._begun: set[str] = set()
        self._finished: set[str] = set()
        # as they were last read
        self._present: Mapping[str, Present] = {}

    def result(self, state: str, wanted: Sequence[Wanted], *, unlisted: bool | None = None) -> dict[str, Any]:
        if state in ("gathered", "deleted") or unlisted or not self.api.installed:
            return super().result(state, wanted, unlisted=unlisted)
        with contextlib.ExitStack() as lock:
            self._rebuilds = self._requests.rebuilds(wanted)
            if self._rebuilds and not self.module.check_mode:
                lock.enter_context(held(self._requests.journal.machine, "rebuild of guests"))
                # the run that had the lock may have done the work
                self._rebuilds = self._requests.rebuilds(wanted)
            self._guard(wanted)
            try:
                found = super().result(state, [self._as_new(item) for item in wanted], unlisted=unlisted)
                self._finish_rest(found)
            except ProxmoxError as error:
                self._explain_state(error)
                raise
        self._record_new_guests()
        self._report_outdated(found)
        self._report_rebuilds(found)
        return found

    def _guard(self, wanted: Sequence[Wanted]) -> None:
        doomed = {vmid for vmid, rebuild in self._rebuilds.items() if rebuild.old}
        leaving = doomed | {item.key for item in wanted if self.resource.gone(item.values)}
        users = OtherUsers(self.api, self._requests.journal.machine)
        findings = list(self._requests.findings)
        for vmid, rebuild in self._rebuilds.items():
            findings += guards.obstacles(self.resource, self._requests.tied(vmid), rebuild, doomed)
            findings += guards.listed_users(self.resource, users, rebuild, wanted)
            findings += guards.existing_users(users, rebuild, leaving)
        judge(self.module, findings)
        self.api.doomed = doomed
        self.resource.rebuilt = set(self._rebuilds)

    def _as_new(self, item: Wanted) -> Wanted:
        """Return the item of a guest that stays on its node, and that only the end of its rebuild starts."""
        rebuild = self._rebuilds.get(item.key)
        if rebuild is None or rebuild.withdrawn:
            return item
        values = {name: value for name, value in item.values.items() if name not in ("running", "unique_name")}
        if rebuild.entry.name and not values.get(self.resource.title):
            values[self.resource.title] = rebuild.entry.name
        return replace(item, values={**values, "node": rebuild.entry.node})

    def _without_postponed(self, wanted: Sequence[Wanted]) -> Sequence[Wanted]:
        """A guest that is rebuilt is not a missing one."""
        super()._without_postponed([item for item in wanted if item.key not in self._rebuilds])
        return [item for item in wanted if item.key not in self.later]

    def _wanted_and_present(self, state: str, wanted: Sequence[Wanted]) -> tuple[Sequence[Wanted], dict[str, Present]]:
        wanted, present = super()._wanted_and_present(state, wanted)
        if state == "gathered":
            return wanted, present
        self.later |= self.resource.busy
        for vmid, reason in self.resource.busy.items():
            self.resource.warn(postponing.warning(self.resource, vmid, reason))
        return [item for item in wanted if item.key not in self.later], present

    def _read(self) -> dict[str, Present]:
        self._present = found = super()._read()
        return found

    def problems(self, changes: Sequence[Change]) -> Iterator[Finding]:
        findings = list(super().problems(changes))
        self._creations = {change.key: change for change in changes if change.action == "create"}
        supplies = Supplies(self.resource, self.api, self._creations)
        for vmid, change in self._creations.items():
            if vmid in self._rebuilds:
                findings += [one.inside(change.where) for one in supplies.obstacles(self._rebuilds[vmid])]
        yield from findings
        if not self.module.check_mode and all(one.warning for one in findings):
            yield from self._rejected_settings()
        # its data is given up on purpose
        predecessors = self.resource.predecessors
        predecessors.found = [one for one in predecessors.found if str(one.backup.vmid) not in self._rebuilds]

    def _rejected_settings(self) -> Iterator[Finding]:
        for vmid, rebuild in self._rebuilds.items():
            if rebuild.old and vmid in self._creations:
                yield from trial.rejected(self.resource, self.api, self._creations[vmid], rebuild.old)

    def rebuilt(self) -> Collection[str]:
        return self._rebuilds

    def make(self, change: Change) -> None:
        self.api.doomed = ()
        if change.key in self._rebuilds:
            self._rebuild(change)
            return
        super().make(change)
        if change.action == "delete":
            self._origins.forget(change.key)
            if change.key in self._requests.journal.names():
                self._requests.journal.drop(change.key)
        elif change.action == "create":
            self._record(change.key, None)

    def _rebuild(self, change: Change) -> None:
        """The history has one line for all steps."""
        line = lines.declared(self.resource, self._rebuilds[change.key], self._creations.get(change.key))
        with recording.making(line.changes):
            if change.action == "create":
                self._destroy(change.key)
            super().make(change)
            self._finish(change.key)

    def _destroy(self, vmid: str) -> None:
        """Linked clones go before their template."""
        if vmid in self._begun:
            return
        for clone in self._rebuilds[vmid].clones:
            self._destroy(clone)
        with self._working_on(vmid):
            self._steps.destroy(self._rebuilds[vmid])

    def _finish(self, vmid: str) -> None:
        rebuild = self._rebuilds[vmid]
        with self._working_on(vmid):
            self._steps.finish(rebuild, self.resource.settled[vmid])
        self._finished.add(vmid)

    def _finish_rest(self, found: dict[str, Any]) -> None:
        """An interrupted run may have left a guest whose own settings are complete."""
        rest = sorted(self._rebuilds.keys() - self._finished)
        if self.module.check_mode or not rest:
            return
        for vmid in rest:
            self._finish(vmid)
        found["after"] = self.listing(self._read().values())

    @contextlib.contextmanager
    def _working_on(self, vmid: str) -> Iterator[None]:
        self._begun.add(vmid)
        try:
            yield
        except ProxmoxError as error:
            self._word(error, Change("create", vmid, self._rebuilds[vmid].item))
            raise

    def _explain_state(self, error: ProxmoxError) -> None:
        if "changes" in error.fields:
            error.fields["changes"] = self._with_rebuilds(error.fields["changes"], self._finished)
        if unfinished := sorted(self._begun - self._finished):
            if isinstance(error, Refused):
                # its own words say that nothing was changed
                error.message = "; ".join(error.fields["problems"])
            advice = f"The rebuild of {', '.join(unfinished)} has begun. Fix the cause, and the next run completes it."
            error.hint = f"{error.hint or ''} {advice}".strip()
            error.fields["changed"] = True

    def _record(self, vmid: str, guest: Present | None) -> None:
        try:
            self._origins.record(self.resource.settled[vmid], guest)
        except ProxmoxError as error:
            self.module.warn(f"The source of {self.resource.name} {vmid} is not recorded: {error}")

    def _record_new_guests(self) -> None:
        """Add what only the last reading tells."""
        for vmid in map(str, self.api.results.get("created", ())):
            if vmid not in self._rebuilds:
                self._record(vmid, self._present.get(vmid))

    def _report_outdated(self, found: dict[str, Any]) -> None:
        renewed = {*self._rebuilds, *self.api.expected(Guest)}
        items = [item for item in self.resource.settled.values() if not self.resource.gone(item.values)]
        for text in self._origins.outdated([item for item in items if item.key not in renewed], self._present):
            found.setdefault("outdated", []).append(text)
            self.module.warn(f"{text}.")

    def _report_rebuilds(self, found: dict[str, Any]) -> None:
        found["changes"] = self._with_rebuilds(found["changes"], self._rebuilds)
        for vmid, rebuild in self._rebuilds.items():
            found["changed"] = True
            if rebuild.old:
                found["before"].append(rebuild.old.config(self.resource))
                found["diff"]["before"][vmid] = rebuild.old.config(self.resource)
                found["diff"]["after"][vmid]["running"] = rebuild.starts
            if not (rebuild.withdrawn or self.module.check_mode):
                found.setdefault("rebuilt", []).append(int(vmid))
                found["created"] = sorted({*found.get("created", ()), int(vmid)})

    def _with_rebuilds(self, changes: Sequence[Mapping[str, Any]], vmids: Collection[str]) -> list[Mapping[str, Any]]:
        """Return the entries of C(changes), with a rebuild in the place of its creation."""
        found = {change["item"]: change for change in changes}
        for vmid in sorted(vmids):
            rebuild = self._rebuilds[vmid]
            place = f"{vmid} withdrawn" if rebuild.withdrawn else vmid
            found[place] = lines.declared(self.resource, rebuild, self._creations.get(vmid))
        return list(found.values())
