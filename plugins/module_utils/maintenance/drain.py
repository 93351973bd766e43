# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Emptying a node, and bringing its guests back. Both ask everything first, and change nothing before C(carry_out)."""

from __future__ import annotations

import time
from collections.abc import Collection, Mapping
from dataclasses import replace

from ..api.connection import Api
from ..core.errors import ApiError, ProxmoxError, TaskError, Timeout
from ..core.findings import Finding, listed
from ..core.wait import Deadline, idle
from ..node.machine import Machine
from ..resources.guests import located
from ..resources.guests.convoy import Convoy
from ..resources.guests.migration import Cluster
from ..resources.replication import runs
from .departures import Departures
from .guests import GuestChange, Guests
from .ha import ROUNDS, Attempts, Ha, sid_of


class Undone(ProxmoxError):
    """The node could not be emptied. Its guests are back, and the HA manager uses it again."""


class Drain:
    """C(rules): the option C(guests). C(closed): nodes that take no guests, besides those that the HA manager has closed.

    C(steps) is complete after C(carry_out). C(kept): VMIDs. C(ha): there are HA resources. C(active): it has begun before.
    C(retry_jobs): failed replication jobs run again before they count against a migration.
    """

    def __init__(
        self,
        api: Api,
        machine: Machine,
        rules: Mapping[str, str],
        closed: Collection[str] = (),
        *,
        retry_jobs: bool = False,
        convoy: Convoy | None = None,
    ) -> None:
        self._convoy = convoy or Convoy(api, {})
        self._api, self._machine, node = api, machine, machine.hostname
        self._guests, self._manager = Guests(api, node, rules), Ha(api, machine.cli, node)
        self.ha = bool(self._manager.resources)
        by_manager = self._manager.closed() if self.ha else []
        plan = Departures(self._guests, self._manager, Cluster(api, retry_jobs=retry_jobs), [*closed, *by_manager])
        self.steps, self.kept, self.findings = plan.steps, plan.kept, [*self._manager.findings(), *plan.findings]
        self.active = node in by_manager
        self.changed = bool(self.steps) or (self.ha and not self.active)

    def carry_out(self, patience: float, timeout: float, *, undo: bool = True) -> list[Finding]:
        """Returns warnings.

        Raises C(Undone) if it fails. Any other error leaves the node in maintenance, as it does without C(undo).
        """
        node = self._machine.hostname
        # a node that was in maintenance before may be half upgraded, and unfit for guests
        undo = undo and not self.active and not self._guests.tagged()
        try:
            return self._empty(patience, timeout)
        except ProxmoxError as error:
            reason, fields = str(error).rstrip("."), {**error.fields, "changed": True}
            stays = f"{node} stays in maintenance: run again, or end it with node_maintenance and state: absent."
            if not undo:
                raise ProxmoxError(reason, hint=stays, **fields) from error
            try:
                warnings = self._undo(timeout)
            except ProxmoxError as second:
                raise ProxmoxError(f"{reason}. The guests could not return: {second}", hint=stays, **fields) from second
            fields.pop("changes", None)
            hint = f"The drain was undone, and {node} is in service again."
            raise Undone(". ".join([reason, *map(str, warnings)]), hint=hint, **fields) from error

    def _empty(self, patience: float, timeout: float) -> list[Finding]:
        if self.ha and not self.active:
            # its migrations would fail on the lock of a running job
            managed = [step.guest.vmid for step in self.steps if step.managed]
            runs.await_idle(self._api, self._machine.hostname, managed, timeout)
            self._manager.enable(Deadline(patience))
        own = [step for step in self.steps if not step.managed]
        self._convoy.each([step for step in own if step.live], lambda step: self._guests.leave(step, timeout))
        # no guest is interrupted for a drain that the HA manager cannot finish
        rest = [step for step in own if not step.live]
        self._until_gone([*self.kept, *(step.guest.vmid for step in rest)], timeout)
        # a guest that ignores its shutdown should not keep the others from leaving
        rest.sort(key=lambda step: (-step.guest.startup.order, step.action == "stop", -step.guest.vmid))
        self._convoy.each(rest, lambda step: self._guests.leave(step, timeout))
        self._until_gone(self.kept, timeout)
        if moved := {sid_of(step.guest.row) for step in self.steps if step.managed}:
            self._manager.until_settled(Deadline(timeout), lambda sid, _service: sid in moved)
            self._manager.require_started(moved)
        places = {int(vmid): row["node"] for vmid, row in located.guests(self._api).items()}
        self.steps = [replace(one, target=places.get(one.guest.vmid)) if one.managed else one for one in self.steps]
        return list(self._manager.forgotten(moved)) if moved else []

    def _until_gone(self, staying: Collection[int], timeout: float) -> None:
        """C(timeout) counts for each guest. A container that the HA manager has shut down has not left yet."""
        node, calm, limit = self._machine.hostname, Deadline(ROUNDS), Deadline(timeout)
        what, hint = f"all guests to leave {node}", f"See 'ha-manager status' and the task log of {node}."
        attempts = Attempts(hint)
        seen: set[str] = set()
        gone: set[str] = set()

        def empty() -> tuple[bool, str]:
            nonlocal calm, limit
            rows = [row for row in self._guests.running() if int(row["vmid"]) not in staying]
            moving = self._manager.departing(self._manager.status()) if self.ha else {}
            left = {sid: sid for sid in moving} | {sid_of(row): located.title(row) for row in rows}
            names = listed(sorted(left.values()))
            for sid, attempt in moving.items():
                attempts.count(sid, attempt, f"migrate {left[sid]}")
            seen.update(left)
            if new := seen - gone - left.keys():
                gone.update(new)
                limit = Deadline(timeout)
            if moving or new:
                calm = Deadline(ROUNDS)
            elif left and not calm.left:
                raise ProxmoxError(f"nothing has moved for {ROUNDS} s, and {node} still runs {names}", hint=hint)
            if left and not limit.left:
                raise Timeout(what, timeout, names)
            return not left, names

        Deadline(timeout * (len(self.steps) + 1)).until(what, empty, interval=2)

    def _undo(self, timeout: float) -> list[Finding]:
        if self.ha:
            # also if the manager has not taken the request yet
            self._manager.ask("disable")
        return Return(self._api, self._machine, convoy=self._convoy).carry_out(timeout)


class Return:
    """C(active): the node is in maintenance, or some of its guests are still away.

    Without C(ha), the maintenance mode of the HA manager and its guests are left alone.
    """

    def __init__(self, api: Api, machine: Machine, *, ha: bool = True, convoy: Convoy | None = None) -> None:
        self._convoy = convoy or Convoy(api, {})
        node = machine.hostname
        self._guests, self._manager = Guests(api, node, {}), Ha(api, machine.cli, node)
        # the maintenance mode outlasts the last HA resource
        self._closed = ha and node in self._manager.closed()
        self.ha = self._closed or (ha and bool(self._manager.resources))
        self.away = self._manager.away(self._manager.status()) if self.ha else []
        self.steps, self.findings = self._guests.returning()
        self.findings += self._guests.list_held(self.away)
        self.changed = self._closed or bool(self.steps)
        self.active = self.changed or bool(self.away)

    def carry_out(self, timeout: float) -> list[Finding]:
        """Returns warnings."""
        if self._closed:
            self._manager.ask("disable")
        try:
            warnings = self._from_manager(timeout) if self.ha else []
        except ProxmoxError as error:
            # The node may be at fault, so the guests that run elsewhere stay there
            shut_down = [one for one in self.steps if not one.target]
            try:
                self._bring(shut_down, timeout)
            except ProxmoxError as second:
                error.message = f"{error.message.rstrip('.')}. {second.message}"
            error.fields["changed"] = self.changed
            raise
        self._bring(self.steps, timeout)
        return warnings

    def _bring(self, steps: list[GuestChange], timeout: float) -> None:
        # as at a boot
        starts = sorted(
            (one for one in steps if not one.live), key=lambda one: (one.guest.startup.order, one.guest.vmid)
        )

        def bring(step: GuestChange) -> None:
            delays = step in starts[:-1] and (step.target or not step.guest.running)
            try:
                self._guests.come_back(step, timeout)
            except (ApiError, TaskError) as error:
                error.hint = error.hint or self._guests.advise_on_lock(step)
                raise
            if delays and step.guest.startup.up:
                with idle():
                    time.sleep(step.guest.startup.up)

        self._convoy.each([*starts, *(one for one in steps if one.live)], bring)

    def _from_manager(self, timeout: float) -> list[Finding]:
        """The next drain may take away the partner of a guest, so this one has to run again first."""
        manager = self._manager
        left = manager.until_returned(Deadline(timeout))
        warnings = self._guests.fetch(left, timeout)
        manager.until_settled(
            Deadline(timeout), lambda sid, one: sid in self.away or manager.node in (one["node"], one.get("target"))
        )
        manager.require_started(self.away)
        # the manager forgets a guest's home when it orders the return, and does not try a failed one again
        return warnings + self._guests.stranded([sid for sid in self.away if sid not in left])
