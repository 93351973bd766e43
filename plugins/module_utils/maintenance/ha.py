# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The maintenance mode of the HA manager, which moves its guests away and back (PVE/HA/Manager.pm)."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from functools import cached_property
from typing import Any

from ..api.connection import Api
from ..core.errors import ProxmoxError, Timeout
from ..core.findings import Finding, listed
from ..core.kinds import parse_property_string, read_bool
from ..core.wait import Deadline
from ..lease.away import by_ha
from ..node.commands import Cli, Command
from ..resources.guests import located
from ..resources.guests.settling import MOVING, RECOVERY, UNSETTLED
from .ha_forecast import Forecast, Rule

# The API has no such call (PVE/CLI/ha_manager.pm)
MAINTENANCE = Command(("ha-manager", "crm-command", "node-maintenance"), ("verb", "node"))

# The manager looks after its guests every ten seconds
ROUNDS = 60
# It repeats a failed migration forever, if maintenance or a rule asks for it
ATTEMPTS = 3


def sid_of(row: Mapping[str, Any]) -> str:
    """A guest as the HA manager calls it."""
    return f"{'ct' if row['type'] == 'lxc' else 'vm'}:{row['vmid']}"


def _busy(service: Mapping[str, Any]) -> bool:
    """C(running) appears when the LRM has reported the start (next_state_started)."""
    return service["state"] in UNSETTLED or (service["state"] == "started" and not service.get("running"))


class Attempts:
    """Counts the moves that the manager orders for each service. Each has a uid of its own."""

    def __init__(self, hint: str = "See 'ha-manager status' and the task log.") -> None:
        self._hint = hint
        self._seen: dict[str, set[str]] = {}

    def count(self, sid: str, uid: object, aim: str) -> None:
        """Raises ProxmoxError after too many."""
        seen = self._seen.setdefault(sid, set())
        seen.add(str(uid))
        if len(seen) > ATTEMPTS:
            raise ProxmoxError(f"the HA manager failed {ATTEMPTS} times to {aim}", hint=self._hint)


class Ha:
    """Without HA resources, no manager is active that could answer."""

    def __init__(self, api: Api, cli: Cli, node: str) -> None:
        self.api, self.cli, self.node = api, cli, node
        self.resources = {str(row["sid"]): row for row in api.get("/cluster/ha/resources")}
        # until all nodes have Proxmox VE 9
        grouped = any(row.get("group") for row in self.resources.values())
        self.groups = {str(row["group"]): row for row in api.get("/cluster/ha/groups")} if grouped else {}

    def status(self) -> Mapping[str, Any]:
        found: Mapping[str, Any] = self.api.client.get("/cluster/ha/status/manager_status")["manager_status"]
        # before the first manager is elected, it is empty
        return {"node_status": {}, **found}

    def findings(self) -> Iterator[Finding]:
        """Since Proxmox VE 9.2, the manager can be disarmed, and then ignores the request for maintenance."""
        if self.resources and self.status().get("disarm"):
            yield Finding("", "the HA manager is disarmed", "Run 'ha-manager crm-command arm-ha' first")

    def closed(self) -> list[str]:
        """Nodes that are in maintenance, or about to be."""
        return sorted(by_ha(self.api))

    def _group(self, sid: str) -> Mapping[str, Any]:
        return self.groups.get(str(self.resources.get(sid, {}).get("group")), {})

    def returns(self, sid: str) -> bool:
        """Whether the HA manager brings a guest back to its node."""
        failback = read_bool(self.resources.get(sid, {}).get("failback", 1))
        return failback and not read_bool(self._group(sid).get("nofailback", 0))

    def forecast(self, nodes: Collection[str]) -> Forecast:
        """C(nodes): the other nodes that are online."""
        status, closed = self.status(), self.closed()
        services = status.get("service_status") or {}
        online = [
            node for node in nodes if status["node_status"].get(node, "online") == "online" and node not in closed
        ]
        # since pve-ha-manager 5.2, the scheduler also counts guests that it does not manage
        rows = located.guests(self.api).values() if self.api.client.version >= (9, 2) else ()
        others = [row["node"] for row in rows if row["status"] == "running" and sid_of(row) not in services]
        return Forecast(self._rules(), services, online, others)

    @cached_property
    def node_rules(self) -> list[Rule]:
        return [rule for rule in self._rules() if rule.nodes]

    def list_partners(self, sid: str) -> frozenset[str]:
        """Return the guests that rules keep together with one."""
        return self._partners.bundle(sid) - {sid}

    @cached_property
    def _partners(self) -> Forecast:
        return Forecast(self._rules(), {}, ())

    def _rules(self) -> Iterator[Rule]:
        """The manager drops rules with errors."""
        for name, group in self.groups.items():
            members = ",".join(sid for sid, row in self.resources.items() if row.get("group") == name)
            yield Rule.read(f"the HA group {name}", {**group, "resources": members, "strict": group.get("restricted")})
        for row in self.api.get("/cluster/ha/rules") if not self.groups and self.api.client.version[0] >= 9 else ():
            known = row["type"] in ("node-affinity", "resource-affinity")
            if known and not row.get("errors") and not read_bool(row.get("disable", 0)):
                yield Rule.read(f"the HA rule {row['rule']}", row)

    @cached_property
    def counts_guests(self) -> bool:
        """Whether the scheduler is the basic one. The others weigh CPU and memory, and cannot be predicted."""
        crs = self.api.get("/cluster/options").get("crs") or {}
        return bool((parse_property_string(crs) if isinstance(crs, str) else crs).get("ha", "basic") == "basic")

    def departing(self, status: Mapping[str, Any]) -> dict[str, str]:
        """The guests that the manager is moving off the node. Each attempt has an ID of its own."""
        return {sid: str(one.get("uid")) for sid, one in self._here(status).items() if one["state"] in MOVING}

    def _here(self, status: Mapping[str, Any]) -> dict[str, Mapping[str, Any]]:
        return {sid: one for sid, one in (status.get("service_status") or {}).items() if one["node"] == self.node}

    def until_settled(self, deadline: Deadline, matters: Callable[[str, Mapping[str, Any]], bool]) -> None:
        """Waits until the manager has nothing left to move, start or stop of the services that C(matters) accepts."""

        def settled() -> tuple[bool, str]:
            status = self.status()
            busy = [
                f"{sid} ({'starting' if one['state'] == 'started' else one['state']})"
                for sid, one in sorted((status.get("service_status") or {}).items())
                if _busy(one)
                and status["node_status"].get(one["node"]) in ("online", "maintenance")
                and matters(sid, one)
            ]
            return not busy, ", ".join(busy)

        try:
            deadline.until("the HA manager to finish moving and starting guests", settled, interval=2)
        except Timeout as error:
            error.hint = "See 'ha-manager status' and the task log."
            raise

    def require_started(self, sids: Collection[str]) -> None:
        """For guests that have moved and settled. The manager gives up on one that does not start (next_state_started)."""
        services = self.status().get("service_status") or {}
        failed = [f"{sid} on {one['node']}" for sid, one in services.items() if sid in sids and one["state"] == "error"]
        if failed:
            raise ProxmoxError(f"the HA manager has failed to start {listed(sorted(failed))}", hint=RECOVERY)

    def forgotten(self, sids: Collection[str]) -> Iterator[Finding]:
        """Warnings about drained guests. The manager forgets the home of one that it moves on, as after a failed start."""
        for sid, one in sorted((self.status().get("service_status") or {}).items()):
            if sid in sids and one["state"] == "started" and not one.get("maintenance_node"):
                problem = f"the HA manager has moved {sid} on to {one['node']}, and may not return it to {self.node}"
                yield Finding("", problem, "Migrate it back after the maintenance", warning=True)

    def until_calm(self, deadline: Deadline) -> None:
        """Before a drain, because a guest on its way counts on two nodes. An earlier drain is resumed as it is."""
        if self.resources and not self.status().get("disarm"):
            resumed = self.node in self.closed()
            self.until_settled(deadline, lambda _sid, one: not (resumed and one["node"] == self.node))

    def ask(self, verb: str) -> None:
        self.cli.run(MAINTENANCE, verb=verb, node=self.node)

    def enable(self, deadline: Deadline) -> None:
        def thawed() -> tuple[bool, Any]:
            frozen = [sid for sid, one in self._here(self.status()).items() if one["state"] == "freeze"]
            return not frozen, ", ".join(frozen)

        def entered() -> tuple[bool, Any]:
            state = self.status()["node_status"].get(self.node)
            return state == "maintenance", state

        try:
            # after a restart of the LRM or arm-ha; in maintenance, they would stay frozen
            deadline.until(f"the HA manager to unfreeze the guests of {self.node}", thawed, interval=2)
            self.ask("enable")
            deadline.until(f"the HA manager to put {self.node} into maintenance", entered, interval=2)
        except Timeout as error:
            error.hint = f"Is pve-ha-lrm running on {self.node}? See 'ha-manager status'."
            raise

    def until_returned(self, deadline: Deadline) -> list[str]:
        """Waits for the guests that return by themselves, also if an earlier run has ended the maintenance.

        Returns those that the HA manager leaves elsewhere, such as guests that a rule keeps together.
        """
        calm, attempts = Deadline(ROUNDS), Attempts()

        def returned() -> tuple[bool, Any]:
            nonlocal calm
            status = self.status()
            state, away = status["node_status"].get(self.node), self.away(status)
            moving = [sid for sid in away if status["service_status"][sid]["state"] in MOVING]
            for sid in moving:
                attempts.count(sid, status["service_status"][sid].get("uid"), f"return {sid} to {self.node}")
            if state == "maintenance" or moving or self.departing(status):
                calm = Deadline(ROUNDS)
                return False, ", ".join(away) or state
            return not calm.left or not any(map(self.returns, away)), ", ".join(away)

        deadline.until(f"the HA manager to return the guests of {self.node}", returned, interval=2)
        return self.away(self.status())

    def away(self, status: Mapping[str, Any]) -> list[str]:
        """The running guests that have left the node for its maintenance, and those that are on their way back."""
        return [
            sid
            for sid, service in (status.get("service_status") or {}).items()
            if self.node in (service.get("maintenance_node"), service.get("target"))
            and service["node"] != self.node
            and service["state"] in ("started", *MOVING)
        ]
