# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Holds the cluster for a disruptive step, and asks it before and after the step."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Iterator
from functools import cached_property
from typing import Any

from ..api.client import Client, local_session
from ..api.connection import Api
from ..api.session import HttpSession, Pvesh
from ..apt import ceph_record
from ..ceph.connection import Ceph
from ..ceph.sparing import Daemons
from ..cluster.membership import await_quorum, read_membership
from ..core import wording
from ..core.errors import InputError, Timeout
from ..core.findings import Finding, listed
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..definitions.changes import judge
from ..definitions.running_module import RunningModule
from ..interfaces import networking
from ..lease import lock
from ..lease.identity import Run
from ..lease.record import Disruption, Record, State
from ..machine.machine import Machine
from ..view.cluster import ClusterView
from . import checks, steps
from .arming import Arming
from .links import links
from .options import GateOptions

# In C(Holder.holds), from entered to left
_STEP = "(step)"
_QUORUM_SECONDS = 60


def connect_locally() -> Client:
    """The network is changed before the role pve_host installs the HTTP library."""
    return Client(Pvesh() if HttpSession.missing_library() else local_session(), local=True)


class Gate:
    def __init__(
        self,
        module: RunningModule,
        options: GateOptions,
        machine: Machine,
        connect: Callable[[], Client],
        ceph: Ceph | None,
    ) -> None:
        self.module, self.options, self.machine, self.ceph = module, options, machine, ceph
        self.node, self.record, self._connect = machine.hostname, Record(machine), connect

    @cached_property
    def api(self) -> Api:
        return Api(self._connect())

    @property
    def arming(self) -> Arming:
        return Arming(self.api, self.record)

    def _patience(self) -> Deadline:
        return Deadline(self.options.patience)

    def _patiently(self, wait: Callable[[Deadline], None]) -> None:
        checks.patiently(self.module, self.options.patience, wait)

    def run(self) -> dict[str, Any]:
        is_reboot = (self.options.state, self.options.step) == ("entered", "reboot")
        if is_reboot and networking.is_missing_at_boot(self.machine):
            raise InputError(f"{self.node} is not rebooted: {networking.PROBLEM}.", hint=f"{networking.ADVICE}.")
        before = self.record.read().ha is not None
        if self.module.check_mode:
            return describe_result(before, self._predict(before))
        actions = {"locked": self.lock, "entered": self.enter, "left": self.leave, "unlocked": self.unlock}
        actions[self.options.state]()
        return describe_result(before, self.record.read().ha is not None)

    def _predict(self, disarmed: bool) -> bool:
        """Whether HA would be disarmed afterwards."""
        if self.options.state != "entered":
            return disarmed and self.options.state != "unlocked"
        self._ask()
        return self.options.step == "network" and (disarmed or (self.record.writable and self.arming.fences()))

    @contextlib.contextmanager
    def _edit(self) -> Iterator[State]:
        """Without quorum, a repair goes on unrecorded."""
        with self.record.edit() if self.record.writable else contextlib.nullcontext(State()) as state:
            yield state

    def lock(self) -> None:
        with lock.leased(self.machine, self.options.reason):
            with self._edit() as state:
                _hold(state, self.options.reason)
            steps.end_own(self.record)

    def enter(self) -> None:
        kind, force, run = str(self.options.step), self.options.force, Run.current().id
        if not force:
            await_quorum(self.machine, min(self.options.patience, _QUORUM_SECONDS))
            judge(self.module, self._quorate())
        with lock.leased(self.machine, f"{kind} of {self.node}", alone=True):
            for node, step in self.record.read().steps.items():
                if step.run == run and node != self.node:
                    hint = "Take one node at a time (serial: 1), and end each step with state: left."
                    raise InputError(f"{self.node}: this run has not finished the {step.kind} of {node}.", hint=hint)
            steps.finish_own(self.record, self._patience(), force=force, links=kind == "reboot")
            if force and not self.record.writable:
                self.module.warn(f"{self.node} has no quorum, so the cluster is not locked and HA is not disarmed.")
                return
            steps.await_others(self.record)
            if kind == "reboot":
                self.arming.arm(self._patience())
            self._ask()
            require_reader()
            if kind == "network":
                self.arming.disarm(self._patience())
            members = [name for name, member in read_membership(self.machine).members.items() if member.online]
            connected = [list(link) for link, up in links(self.machine).items() if up]
            with self.record.edit() as state:
                lock.require(state)
                state.steps[self.node] = Disruption(kind, run, time.time() + self.options.timeout, members, connected)
                _hold(state, _STEP)

    def _quorate(self) -> Iterator[Finding]:
        local = read_membership(self.machine)
        if local.listed and not local.online:
            offline = [name for name, member in local.members.items() if not member.online]
            problem = f"{self.node} has no quorum" + (f" (it cannot reach {listed(offline)})" if offline else "")
            yield Finding("", problem, checks.advise_without_quorum(self._hint()))

    def _hint(self) -> str:
        if self.options.step == "network":
            return (
                "Bring the other nodes back first. If this change repairs that, set pve_network_wait_for_cluster: false"
            )
        return "Bring the other nodes back first. Two nodes with HA resources need a QDevice"

    def _ask(self) -> None:
        if self.options.force:
            return
        kind, accept = self.options.step, self.options.accept
        judge(self.module, self._quorate())
        away = {node: why for node, why in ClusterView(self.api, self.machine).maintenance.items() if node != self.node}
        # A cluster of two has to be able to change its network and to reboot, unless HA would then fence the other node
        strict = kind == "reboot" and self.arming.fences()

        def votes() -> None:
            if kind != "restart":
                judge(self.module, checks.quorum(self.machine, away, self._hint(), strict=strict))

        votes()
        if kind == "reboot":
            ceph_record.require_finished(self.machine)
            judge(self.module, checks.check_held_guests(ClusterView(self.api, self.machine)))
            self._patiently(lambda deadline: checks.until_idle(self.api, self.node, deadline))
        if self.ceph:
            daemons = Daemons(self.ceph, self.node, self.module.warn)
            if away or (kind == "reboot" and len(read_membership(self.machine).members) > 2):
                self._patiently(lambda deadline: daemons.can_stop(accept, deadline, away))
            else:
                manager = self.options.require_manager or kind != "restart"
                self._patiently(lambda deadline: daemons.until_healthy(accept, deadline, manager=manager))
        # a node may have failed during the waits
        votes()

    def leave(self) -> None:
        with lock.leased(self.machine, self.options.reason):
            if not self.options.force:
                checks.until_back(self.machine, self.record.read().steps.get(self.node), self._patience())
            if self.ceph:
                accept, manager = self.options.accept, self.options.require_manager
                daemons = Daemons(self.ceph, self.node, self.module.warn)
                daemons.until_healthy(accept, self._patience(), manager=manager)
            with self._edit() as state:
                state.steps.pop(self.node, None)
                _drop(state, _STEP)
            if state.ha and state.holder and not state.holder.holds:
                self.arming.arm(self._patience())

    def unlock(self) -> None:
        found, reason = self.record.read(), self.options.reason
        if not (found.ha or lock.own(found) or self.node in found.steps):
            return
        try:
            if found.ha or self.node in found.steps:
                with lock.leased(self.machine, reason):
                    steps.finish_own(self.record, self._patience(), force=self.options.force)
            if found.ha and (self.record.writable or not self.options.force):
                self._arm()
            if self.record.read().ha:
                self.module.warn(
                    f"{self.node} could not arm HA on all nodes. If verify.yml fails, run network.yml again."
                )
        finally:
            with self._edit() as state:
                _drop(state, reason, _STEP)
                lock.release_if_idle(state)

    def _arm(self) -> None:
        """Not while the network of a node may still roll back."""
        try:
            with lock.leased(self.machine, self.options.reason):
                checks.until_back(self.machine, None, self._patience())
                steps.await_others(self.record)
                if not self.options.force:
                    self.arming.await_stranded(self._patience())
            with lock.leased(self.machine, self.options.reason, alone=True):
                self.arming.arm(self._patience())
        except Timeout as error:
            error.hint = "HA is still disarmed. The next run of site.yml or network.yml arms it."
            raise


def _hold(state: State, reason: str) -> None:
    if (holder := lock.own(state)) and reason not in holder.holds:
        holder.holds.append(reason)


def _drop(state: State, *reasons: str) -> None:
    if holder := lock.own(state):
        holder.holds = [one for one in holder.holds if one not in reasons]


def describe_result(before: bool, after: bool) -> dict[str, Any]:
    """Whether HA is disarmed. The lock itself is no change of the cluster."""
    return {
        "changed": before != after,
        "changes": [wording.item("disarm" if after else "arm", "HA")] if before != after else [],
        "diff": {"before": {"ha_disarmed": before}, "after": {"ha_disarmed": after}},
    }
