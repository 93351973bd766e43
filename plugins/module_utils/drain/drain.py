# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Emptying a node, and bringing its guests back. Both ask everything first, and change nothing before C(carry_out)."""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Mapping
from dataclasses import replace
from functools import partial

from ..api.connection import Api
from ..backups.replication import runs
from ..backups.replication.readiness import Readiness
from ..control.ha import await_settled
from ..core import wording
from ..core.effects import Change
from ..core.errors import ProxmoxError, Timeout
from ..core.findings import Finding, listed
from ..core.reader import undoing
from ..core.wait import Deadline
from ..guest_config.guest import CONTAINER
from ..guests.convoy import Convoy
from ..guests.migration_plan import list_refusals
from ..guests.options.operations import ConvoyOptions
from ..history import recording
from ..machine.machine import Machine
from ..view.cluster import ClusterView
from .departures import Departures
from .guests import GuestChange, Guests
from .ha import ROUNDS, Attempts, HaMaintenance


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
        is_temporary: bool = False,
        convoy: Convoy | None = None,
    ) -> None:
        self._convoy, self._view = convoy or Convoy(ConvoyOptions()), ClusterView(api, machine)
        self._api, self._machine, node = api, machine, machine.hostname
        self._guests, self._manager = Guests(self._view, node, rules), HaMaintenance(api, machine.cli, node)
        self.ha = bool(self._view.ha.resources)
        by_manager = self._view.list_drained_by_ha() if self.ha else []
        jobs = Readiness(api, retry=retry_jobs)
        plan = Departures(self._guests, jobs, [*closed, *by_manager], is_temporary=is_temporary)
        self.steps, self.kept, self.findings = plan.steps, plan.kept, plan.findings
        if self.ha and self._view.ha.status.is_disarmed:
            # it would ignore the request for maintenance
            self.findings.insert(
                0, Finding("", "the HA manager is disarmed", "Run 'ha-manager crm-command arm-ha' first")
            )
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
                raise ProxmoxError(". ".join([reason, *self._record_moves()]), hint=stays, **fields) from error
            try:
                with undoing(), recording.making([Change("undo", f"the drain of {node}")]):
                    warnings = self._undo(timeout)
            except ProxmoxError as second:
                sentences = [reason, *self._record_moves(), f"The guests could not return: {second}"]
                raise ProxmoxError(". ".join(sentences), hint=stays, **fields) from second
            fields.pop("changes", None)
            hint = f"The drain was undone, and {node} is in service again."
            raise Undone(
                ". ".join([reason, *self._record_moves(), *map(str, warnings)]), hint=hint, **fields
            ) from error

    def _record_moves(self) -> list[str]:
        """A failed drain has no result that names what the HA manager has done. Returns a sentence about its restarts."""
        if self.ha:
            with contextlib.suppress(ProxmoxError):
                self._manager.status()
        restarted = []
        for step in self.steps:
            if step.managed and step.guest.sid in self._manager.moved:
                # a container cannot move while it runs
                action = "restart" if step.guest.kind is CONTAINER else "migrate"
                recording.made(wording.guest({"vmid": int(step.guest.vmid), "name": step.guest.name}, action).changes)
                restarted += [step.guest.title] if action == "restart" else []
        return [f"The HA manager has restarted {listed(restarted)}"] if restarted else []

    def _empty(self, patience: float, timeout: float) -> list[Finding]:
        first = [step for step in self.steps if step.is_first]
        self._convoy.each(self._view, first, lambda step: self._guests.leave(step, timeout))
        if self.ha and not self.active:
            # its migrations would fail on the lock of a running job
            managed = [int(step.guest.vmid) for step in self.steps if step.managed]
            runs.await_idle(self._api, self._machine.hostname, managed, timeout)
            self._manager.enable(Deadline(patience))
        own = [step for step in self.steps if not (step.managed or step.is_first)]
        self._convoy.each(
            self._view, [step for step in own if step.live], lambda step: self._guests.leave(step, timeout)
        )
        # no guest is interrupted for a drain that the HA manager cannot finish
        rest = [step for step in own if not step.live]
        self._until_gone([*self.kept, *(int(step.guest.vmid) for step in rest)], timeout)
        # a guest that ignores its shutdown should not keep the others from leaving
        read_config = self._view.guests.read_config
        rest.sort(
            key=lambda step: (-read_config(step.guest).startup.order, step.action == "stop", -int(step.guest.vmid))
        )
        self._convoy.each(self._view, rest, lambda step: self._guests.leave(step, timeout))
        self._until_gone(self.kept, timeout)
        if moved := {step.guest.sid for step in self.steps if step.managed}:
            await_settled(self._api, Deadline(timeout), lambda sid, _service: sid in moved)
            self._manager.require_started(moved)
        self._require_goal()
        places = {vmid: guest.node for vmid, guest in self._view.fresh().guests.by_vmid.items()}
        self.steps = [replace(one, target=places.get(one.guest.vmid)) if one.managed else one for one in self.steps]
        return list(self._manager.forgotten(moved)) if moved else []

    def _require_goal(self) -> None:
        """The node is going to be rebooted or turned off."""
        node = self._machine.hostname
        if running := [guest.title for guest in self._guests.running() if int(guest.vmid) not in self.kept]:
            raise ProxmoxError(f"{node} runs {listed(running)} again")
        if self.ha and node not in self._view.fresh().list_drained_by_ha():
            raise ProxmoxError(f"{node} has left the maintenance mode of the HA manager")

    def _until_gone(self, staying: Collection[int], timeout: float) -> None:
        """C(timeout) counts for each guest. A container that the HA manager has shut down has not left yet."""
        node, calm, limit = self._machine.hostname, Deadline(ROUNDS), Deadline(timeout)
        what, hint = f"all guests to leave {node}", f"See 'ha-manager status' and the task log of {node}."
        attempts = Attempts(hint)
        seen: set[str] = set()
        gone: set[str] = set()

        def empty() -> tuple[bool, str]:
            nonlocal calm, limit
            running = [guest for guest in self._guests.running() if int(guest.vmid) not in staying]
            moving = self._manager.departing(self._manager.status()) if self.ha else {}
            left = {sid: sid for sid in moving} | {guest.sid: guest.title for guest in running}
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
            self._manager.status()
        back = Return(self._api, self._machine, convoy=self._convoy, manager=self._manager)
        warnings = back.carry_out(timeout)
        if refusals := list_refusals(back.findings):
            raise ProxmoxError(". ".join(map(str, refusals)))
        return warnings


class Return:
    """C(active): the node is in maintenance, or some of its guests are still away.

    Without C(ha), the maintenance mode of the HA manager and its guests are left alone.
    """

    def __init__(
        self,
        api: Api,
        machine: Machine,
        *,
        ha: bool = True,
        convoy: Convoy | None = None,
        manager: HaMaintenance | None = None,
    ) -> None:
        self._convoy, self._view, node = convoy or Convoy(ConvoyOptions()), ClusterView(api, machine), machine.hostname
        self._guests, self._manager = Guests(self._view, node, {}), manager or HaMaintenance(api, machine.cli, node)
        # the maintenance mode outlasts the last HA resource
        self._closed = ha and node in self._view.list_drained_by_ha()
        self.ha = self._closed or (ha and bool(self._view.ha.resources))
        self.away = self._manager.away(self._view.ha.status) if self.ha else []
        self.steps, self.findings = self._guests.returning()
        managed = [guest for guest in self._view.guests.by_vmid.values() if guest.sid in self.away]
        for migration in self._guests.plan_returns(self._view, managed):
            self.findings += migration.holds
            if self._view.nodes.is_online(migration.guest.node):
                self.findings += migration.foresee()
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
                with undoing():
                    self._bring(shut_down, timeout)
            except ProxmoxError as second:
                error.message = f"{error.message.rstrip('.')}. {second.message}"
            error.fields["changed"] = self.changed
            raise
        self._bring(self.steps, timeout)
        return warnings

    def require_goal(self) -> None:
        """A guest that was refused has had its finding, and keeps its tag."""
        view, node = self._view.fresh(), self._guests.node
        returned = {step.guest.vmid for step in self.steps}
        problems = [f"{guest.title} is not back" for guest in Guests(view, node, {}).tagged() if guest.vmid in returned]
        if self._closed and node in view.list_drained_by_ha():
            problems.append("it is still in the maintenance mode of the HA manager")
        if problems:
            raise ProxmoxError(
                f"The maintenance of {node} has not ended: {listed(problems)}.", hint="Run again.", changed=True
            )

    def _bring(self, steps: list[GuestChange], timeout: float) -> None:
        come_back = partial(self._guests.come_back, seconds=timeout)
        self._convoy.start(self._view, [step for step in steps if not step.live], come_back)
        self._convoy.each(self._view, [step for step in steps if step.live], come_back)

    def _from_manager(self, timeout: float) -> list[Finding]:
        """The next drain may take away the partner of a guest, so this one has to run again first."""
        manager = self._manager
        left = manager.until_returned(Deadline(timeout))
        warnings = list(self._guests.fetch(left, timeout))
        await_settled(
            manager.api, Deadline(timeout), lambda sid, one: sid in self.away or manager.node in (one.node, one.target)
        )
        manager.require_started(self.away)
        # the manager forgets a guest's home when it orders the return, and does not try a failed one again
        return [*warnings, *self._guests.stranded([sid for sid in self.away if sid not in left])]
