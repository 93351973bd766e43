# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The maintenance mode of the HA manager, which moves its guests away and back (PVE/HA/Manager.pm)."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ..api.connection import Api
from ..control.ha import HA_HINT, await_manager, await_settled
from ..control.settling import ERROR_HINT
from ..core.errors import ProxmoxError, Timeout
from ..core.findings import Finding, listed
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..guest_config.values import get_switch
from ..machine.commands import Cli, Command
from ..view.cluster import ClusterView
from ..view.ha import MOVING, HaStatus

# The API has no such call (PVE/CLI/ha_manager.pm)
MAINTENANCE = Command(("ha-manager", "crm-command", "node-maintenance"), ("verb", "node"))

# The manager looks after its guests every ten seconds
ROUNDS = 60
# It repeats a failed migration forever, if maintenance or a rule asks for it
ATTEMPTS = 3


class Attempts:
    """Counts the moves that the manager orders for each service. Each has a uid of its own."""

    def __init__(self, hint: str = HA_HINT) -> None:
        self._hint = hint
        self._seen: dict[str, set[str]] = {}

    def count(self, sid: str, uid: object, aim: str) -> None:
        """Raises ProxmoxError after too many."""
        seen = self._seen.setdefault(sid, set())
        seen.add(str(uid))
        if len(seen) > ATTEMPTS:
            raise ProxmoxError(f"the HA manager failed {ATTEMPTS} times to {aim}", hint=self._hint)


class HaMaintenance:
    """Without HA resources, no manager is active that could answer.

    C(moved): the guests of the node that C(status) has seen on their way, or away.
    """

    def __init__(self, api: Api, cli: Cli, node: str) -> None:
        self.api, self.cli, self.node = api, cli, node
        self.moved: set[str] = set()

    def status(self) -> HaStatus:
        status = ClusterView(self.api).ha.status
        self.moved.update(self.departing(status), self.away(status))
        return status

    def departing(self, status: HaStatus) -> dict[str, str]:
        """The guests that the manager is moving off the node. Each attempt has an ID of its own."""
        return {sid: one.uid for sid, one in status.services.items() if one.node == self.node and one.state in MOVING}

    def away(self, status: HaStatus) -> list[str]:
        """The running guests that have left the node for its maintenance, and those that are on their way back."""
        return [
            sid
            for sid, one in status.services.items()
            if self.node in (one.home, one.target) and one.node != self.node and one.state in ("started", *MOVING)
        ]

    def require_started(self, sids: Collection[str]) -> None:
        """For guests that have moved and settled. The manager gives up on one that does not start (next_state_started)."""
        services = self.status().services
        if failed := [f"{sid} on {one.node}" for sid, one in services.items() if sid in sids and one.state == "error"]:
            raise ProxmoxError(f"the HA manager has failed to start {listed(failed)}", hint=ERROR_HINT)

    def forgotten(self, sids: Collection[str]) -> Iterator[Finding]:
        """Warnings about drained guests. The manager forgets the home of one that it moves on, as after a failed start."""
        for sid, one in self.status().services.items():
            if sid in sids and one.state == "started" and not one.home:
                problem = f"the HA manager has moved {sid} on to {one.node}, and may not return it to {self.node}"
                yield Finding("", problem, "Migrate it back after the maintenance", warning=True)

    def until_calm(self, deadline: Deadline) -> None:
        """Before a drain, because a guest on its way counts on two nodes. An earlier drain is resumed as it is."""
        view = ClusterView(self.api)
        if view.ha.resources and not view.ha.status.is_disarmed:
            resumed = self.node in view.ha.status.in_maintenance
            await_settled(self.api, deadline, lambda _sid, one: not (resumed and one.node == self.node))

    def ask(self, verb: str) -> None:
        self.cli.run(MAINTENANCE, verb=verb, node=self.node)

    def enable(self, deadline: Deadline) -> None:
        def list_frozen(status: HaStatus) -> list[str]:
            return [sid for sid, one in status.services.items() if (one.node, one.state) == (self.node, "freeze")]

        def list_other_states(status: HaStatus) -> set[str]:
            return {str(status.nodes.get(self.node))} - {"maintenance"}

        try:
            # after a restart of the LRM or arm-ha; in maintenance, they would stay frozen
            await_manager(self.api, deadline, f"unfreeze the guests of {self.node}", list_frozen)
            require_reader()
            self.ask("enable")
            await_manager(self.api, deadline, f"put {self.node} into maintenance", list_other_states)
        except Timeout as error:
            error.hint = f"Is pve-ha-lrm running on {self.node}? See 'ha-manager status'."
            raise

    def until_returned(self, deadline: Deadline) -> list[str]:
        """Waits for the guests that return by themselves, also if an earlier run has ended the maintenance.

        Returns those that the HA manager leaves elsewhere, such as guests that a rule keeps together.
        """
        calm, attempts, view = Deadline(ROUNDS), Attempts(), ClusterView(self.api)

        def fails_back(sid: str) -> bool:
            has_failback = get_switch(view.ha.resources.get(sid, {}), "failback") is not False
            return has_failback and not get_switch(view.ha.get_group(sid), "nofailback")

        def returned() -> tuple[bool, object]:
            nonlocal calm
            status = self.status()
            state, away = status.nodes.get(self.node), self.away(status)
            moving = [sid for sid in away if status.services[sid].state in MOVING]
            for sid in moving:
                attempts.count(sid, status.services[sid].uid, f"return {sid} to {self.node}")
            if state == "maintenance" or moving or self.departing(status):
                calm = Deadline(ROUNDS)
                return False, ", ".join(away) or state
            return not calm.left or not any(map(fails_back, away)), ", ".join(away)

        deadline.until(f"the HA manager to return the guests of {self.node}", returned, interval=2)
        return self.away(self.status())
