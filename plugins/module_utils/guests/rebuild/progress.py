# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The rebuilds of one run, and how far each has come.

A rebuild is planned as the creation of a guest in a cluster without the old one, so every check of a new guest applies to it.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from ...api.connection import Api
from ...core.effects import Declared
from ...core.errors import ProxmoxError, Refused
from ...core.findings import Finding
from ...definitions.changes import Change, Wanted
from ...lease.lock import held
from ...resources.records import Records
from ...view.cluster import ClusterView
from ..apply.session import Session
from ..planning.request import GuestRequest
from . import lines, steps, trial
from .attachments import Attachments
from .journal import Rebuild
from .origins import Origins
from .review import review_destruction, review_replacements
from .selection import Selection


class Rebuilds:
    """C(word_error) adds to an error which guest it is about, and what the run has done so far."""

    def __init__(
        self,
        request: GuestRequest,
        api: Api,
        warn: Callable[[str], None],
        word_error: Callable[[ProxmoxError, Change], None],
    ) -> None:
        self._request = request
        self._api = api
        self._warn = warn
        self._word_error = word_error
        self._journal = Records(api, "rebuilds")
        self._selection = Selection(request, api, self._journal, warn)
        self._creations: dict[str, Change] = {}
        self._begun: set[str] = set()
        self.finished: set[str] = set()
        self.origins = Origins(request.definition.kind, api)

    @property
    def by_vmid(self) -> Mapping[str, Rebuild]:
        return self._selection.rebuilds

    @property
    def busy(self) -> Mapping[str, str]:
        return self._selection.busy

    @property
    def doomed(self) -> set[str]:
        """The VMIDs of the old guests that the run is going to destroy."""
        return {vmid for vmid, rebuild in self.by_vmid.items() if rebuild.old}

    @contextlib.contextmanager
    def select_guests(self, *, check_mode: bool) -> Iterator[None]:
        """A run that rebuilds anything holds the lock of the cluster."""
        self._selection.select_guests()
        if check_mode or not self.by_vmid:
            yield
            return
        with held(self._journal.machine, "rebuild of guests"):
            # the run that had the lock may have done the work
            self._selection = Selection(self._request, self._api, self._journal, self._warn)
            self._selection.select_guests()
            yield

    def review_old_guests(self, view: ClusterView) -> list[Finding]:
        return [*self._selection.findings, *review_destruction(self._request, view, self.by_vmid, self._attach)]

    def review_new_guests(self, view: ClusterView, changes: Sequence[Change]) -> list[Finding]:
        self._creations = {change.key: change for change in changes if change.action == "create"}
        return list(review_replacements(self._api, self._request.definition, view, self.by_vmid, self._creations))

    def find_rejected_settings(self) -> Iterator[Finding]:
        for vmid, rebuild in self.by_vmid.items():
            if rebuild.old and vmid in self._creations:
                yield from trial.find_rejected_settings(
                    self._request.definition, self._api, self._creations[vmid], rebuild.old
                )

    def rewrite_as_new(self, item: Wanted) -> Wanted:
        """Return the item of a guest that stays on its node, and that only the end of its rebuild starts."""
        rebuild = self.by_vmid.get(item.key)
        if rebuild is None or rebuild.withdrawn:
            return item
        values = {**item.values, "node": rebuild.entry.node}
        values.pop("running", None)
        values.pop("unique_name", None)
        if rebuild.entry.name and not rebuild.wanted.name:
            values[rebuild.guest.kind.name_setting] = rebuild.entry.name
        return replace(item, values=values)

    def declare(self, vmid: str) -> Declared:
        return lines.declare_rebuild(self._request.definition, self.by_vmid[vmid], self._creations.get(vmid))

    def destroy_old_guest(self, vmid: str) -> None:
        """Linked clones go before their template."""
        if vmid in self._begun:
            return
        for clone in self.by_vmid[vmid].clones:
            self.destroy_old_guest(clone)
        with self._work_on(vmid):
            steps.destroy_old_guest(self.by_vmid[vmid], self._attach(vmid), self._journal)

    def finish_new_guest(self, session: Session, vmid: str) -> None:
        with self._work_on(vmid):
            steps.finish_new_guest(session, self.by_vmid[vmid], self._attach(vmid), self._journal, self.origins)
        self.finished.add(vmid)

    def forget_guest(self, vmid: str) -> None:
        self.origins.forget(vmid)
        if vmid in self._journal.names():
            self._journal.drop(vmid)

    def replace_creations(
        self, changes: Iterable[Mapping[str, object]], vmids: Collection[str]
    ) -> list[Mapping[str, object]]:
        """Return the entries of C(changes), with a rebuild in the place of its creation."""
        entries = {str(change["item"]): change for change in changes}
        for vmid in sorted(vmids):
            if self.by_vmid[vmid].withdrawn:
                entries[f"{vmid} withdrawn"] = self.declare(vmid)
            else:
                entries[vmid] = self.declare(vmid)
        return list(entries.values())

    def explain_progress(self, error: ProxmoxError) -> None:
        if "changes" in error.fields:
            error.fields["changes"] = self.replace_creations(error.fields["changes"], self.finished)
        unfinished = sorted(self._begun - self.finished)
        if not unfinished:
            return
        if isinstance(error, Refused):
            # its own words say that nothing was changed
            error.message = "; ".join(error.fields["problems"])
        advice = f"The rebuild of {', '.join(unfinished)} has begun. Fix the cause, and the next run completes it."
        error.hint = f"{error.hint or ''} {advice}".strip()
        error.fields["changed"] = True

    def _attach(self, vmid: str) -> Attachments:
        return Attachments(self._api, self._journal.machine, self._request.definition.kind.type, vmid, self._warn)

    @contextlib.contextmanager
    def _work_on(self, vmid: str) -> Iterator[None]:
        self._begun.add(vmid)
        try:
            yield
        except ProxmoxError as error:
            self._word_error(error, Change("create", vmid, self.by_vmid[vmid].item))
            raise
