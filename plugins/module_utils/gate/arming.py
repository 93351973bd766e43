# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Closes the watchdogs of HA, so that a node that loses quorum is not fenced, and opens them again.

Proxmox VE 9.2 has a command for it (PVE/API2/HA/Status.pm). Before, all LRMs are stopped, which freezes their guests, and then
all CRMs. The record is written first, so that the next run knows what to undo. What somebody else has disarmed stays so.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..api.connection import Api
from ..core.errors import ApiError, CliError, ConnectionLost, ProxmoxError, Timeout
from ..core.findings import listed
from ..core.wait import Deadline
from ..lease.identity import Run
from ..lease.record import Disarmed, Record
from ..view.cluster import ClusterView

_SERVICES = ("pve-ha-lrm", "pve-ha-crm")
# HA would not start such a guest elsewhere, or has fenced its node before
_HARMLESS = {"stopped", "disabled", "ignored", "error", "recovery"}
Rows = Sequence[Mapping[str, Any]]


class Arming:
    def __init__(self, api: Api, record: Record) -> None:
        self.api, self.record = api, record

    def _rows(self) -> Rows:
        return list(self.api.get("/cluster/ha/status/current"))

    def fences(self) -> bool:
        """Whether a watchdog is open, or about to be. They stay open for some minutes after the last resource is removed."""
        rows = self._rows()
        return _state(rows) != "disarmed" and any(
            row.get("state") == "queued" if row["type"] == "service" else "(active" in str(row["status"])
            for row in rows
        )

    def disarm(self, deadline: Deadline) -> None:
        done, run = self.record.read().ha, Run.current().id
        if done and done.arming:
            # the request of a killed run may still be in the manager's queue
            self.arm(deadline)
            done = self.record.read().ha
        if done and done.services:
            # once is enough, and a node that has a new address by now may be out of reach for the API
            if done.run != run:
                self._stop_services(done.services, deadline)
        elif done is None and _state(self._rows()) in ("disarming", "disarmed"):
            self._until_disarmed(deadline)
        elif done or (self.fences() and self._has_command()):
            self._note(Disarmed())
            if _state(self._rows()) != "disarmed":
                self.api.post("/cluster/ha/status/disarm-ha", **{"resource-mode": "freeze"})
            self._until_disarmed(deadline)
        elif self.fences():
            self._stop_services([], deadline)

    def disarm_own_node(self, deadline: Deadline) -> None:
        """Stops HA on this node alone, which needs no call to another node. Its guests keep running."""
        done = self.record.read().ha
        if done and not done.services:
            self.disarm(deadline)
        elif self.fences():
            self._stop_services(done.services if done else [], deadline, [self.record.machine.hostname])

    def arm(self, deadline: Deadline) -> None:
        """Services on nodes that cannot be reached stay in the record. These nodes start them when it is their turn."""
        done = self.record.read().ha
        if done is None:
            return
        self._note(Disarmed(done.services, arming=True))
        reached = set(self._online())
        for node, service in done.services:
            try:
                if node in reached:
                    self._switch(node, service, "start", deadline)
            except (ApiError, CliError, ConnectionLost):
                if node == self.record.machine.hostname:
                    raise
                reached.discard(node)
        if not done.services:
            self.api.post("/cluster/ha/status/arm-ha")
        # a guest stays frozen while its LRM is stopped or in maintenance
        started = {node for node, service in done.services if service == _SERVICES[0]}
        working = reached - (self._without_lrm() - started) - set(ClusterView(self.api).list_drained_by_ha())

        def armed() -> tuple[bool, str]:
            rows = self._rows()
            frozen = [row["sid"] for row in rows if row.get("state") == "freeze" and row["node"] in working]
            return not frozen and not _state(rows).startswith("disarm"), f"{_state(rows)}; frozen: {', '.join(frozen)}"

        deadline.until("HA to be armed", armed, interval=1)
        members = set(ClusterView(self.api).nodes.by_name)
        left = [[node, service] for node, service in done.services if node in members - reached]
        self._note(Disarmed(left, arming=True) if left else None)

    def await_stranded(self, deadline: Deadline) -> None:
        """A node that was cut off with its watchdog closed does not fence itself, so HA would start its guests twice."""
        try:
            deadline.until("the nodes of HA", lambda: (not self._stranded(), None), interval=2)
        except Timeout:
            raise ProxmoxError(
                f"HA stays disarmed, because its guests may still run on offline nodes: {listed(self._stranded())}.",
                hint="If these are powered off, run 'ha-manager crm-command arm-ha', or start the services of HA.",
            ) from None

    def _stranded(self) -> list[str]:
        """None if an administrator has armed HA in the meantime."""
        done, rows, online = self.record.read().ha, self._rows(), self._online()
        offline = set()
        for row in rows:
            may_run = row["type"] == "service" and _HARMLESS.isdisjoint((row.get("state"), row.get("request_state")))
            if may_run and row.get("node") and row["node"] not in online:
                offline.add(row["node"])
        if done is None or not offline:
            return []
        if not done.services:
            return sorted(offline) if _state(rows).startswith("disarm") else []
        if all(self._runs(node, service) for node, service in done.services if node in online):
            return []
        return sorted(offline & {node for node, _service in done.services})

    def _until_disarmed(self, deadline: Deadline) -> None:
        """An LRM keeps its watchdog until its workers have ended. One in maintenance reports it as active for good."""

        def disarmed() -> tuple[bool, str]:
            rows = self._rows()
            busy = [str(row["status"]) for row in rows if "disarm mode, watchdog active" in str(row["status"])]
            return _state(rows) == "disarmed" and not busy, "; ".join([_state(rows), *busy])

        deadline.until("HA to be disarmed (see 'ha-manager status')", disarmed, interval=1)

    def _without_lrm(self) -> set[str]:
        signs = ("restart mode", "old timestamp", "unable to read")
        rows = [row for row in self._rows() if row["type"] == "lrm"]
        return {str(row["node"]) for row in rows if any(sign in str(row["status"]) for sign in signs)}

    def _stop_services(self, stopped: list[list[str]], deadline: Deadline, nodes: Sequence[str] = ()) -> None:
        """On all online nodes by default. Only then does the record say that this run has finished disarming."""
        online = nodes or self._online()
        running = [[node, service] for service in _SERVICES for node in online if self._runs(node, service)]
        if services := [*stopped, *(one for one in running if one not in stopped)]:
            self._note(Disarmed(services))
            for node, service in running:
                self._switch(node, service, "stop", deadline)
            self._note(Disarmed(services) if nodes else Disarmed(services, run=Run.current().id))

    def _has_command(self) -> bool:
        """An older or stopped LRM would never follow it, and a guest that awaits its recovery defers it without end."""
        if self._without_lrm() & set(self._online()) or any(row.get("state") == "recovery" for row in self._rows()):
            return False
        return all(ClusterView(self.api).nodes.read_version(node) >= (9, 2) for node in self._online())

    def _online(self) -> list[str]:
        return sorted(ClusterView(self.api).nodes.addresses)

    def _runs(self, node: str, service: str) -> bool:
        """One that is still stopping has its watchdog open."""
        state = self.api.get(f"/nodes/{node}/services/{service}/state")
        return state.get("active-state") in ("active", "activating", "deactivating", "reloading")

    def _switch(self, node: str, service: str, verb: str, deadline: Deadline) -> None:
        self.api.post(f"/nodes/{node}/services/{service}/{verb}")
        deadline.until(
            f"{service} on {node} to {verb}", lambda: (self._runs(node, service) == (verb == "start"), None), interval=1
        )

    def _note(self, done: Disarmed | None) -> None:
        with self.record.edit() as state:
            state.ha = done


def _state(rows: Rows) -> str:
    return next((str(row["armed-state"]) for row in rows if row["type"] == "fencing"), "armed")
