# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The state that a run would leave, for the checks of settings that defeat each other (C(Resource.cautions)).

A check is written once. The validation gives it what the inventory declares, and a module what exists plus what is declared.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable, Mapping, Sequence
from http import HTTPStatus
from typing import Any, NamedTuple, Protocol

from ...api.connection import Api
from ...core.changes import Wanted, read_present
from ...core.errors import ApiError, ProxmoxError
from ...core.findings import Finding
from ...core.grouping import collecting
from ...core.resource import Item, Resource
from ..cluster import Guest, Node
from ..replication.job_state import Job

# How long a run waits for a node that it only asks for the sake of a warning
_PATIENCE = 5.0


class KnownGuest(NamedTuple):
    """An item of C(vm) or C(container), or else a configuration as the API returns it."""

    values: Mapping[str, object]
    is_item: bool


class State(Protocol):
    """A check says nothing about what the state does not know."""

    def items(self, resource: type[Resource]) -> Mapping[str, Item]:
        """Return the items in the format of C(config), by identity."""

    def nodes(self) -> set[str]: ...

    def guest(self, vmid: str) -> KnownGuest | None: ...

    def homes(self, vmid: str) -> set[str]:
        """Return the node of a guest, or all that it may be on."""

    def interfaces(self, node: str) -> Mapping[str, Item]:
        """Return the network interfaces of a node by name."""

    def lagging_jobs(self, vmid: str) -> list[Job]:
        """Return the replication jobs of a guest that fail, or have never succeeded."""


Check = Callable[[State, Mapping[str, str]], Iterable[Finding]]


class Forecast:
    """What the modules of one run leave behind. C(of_batch): the run is not that of a single module."""

    def __init__(self, *, of_batch: bool = False) -> None:
        self.of_batch = of_batch
        # The modules of the current batch
        self.parts: Sequence[Any] = ()
        self.items: dict[type[Resource], dict[str, Item]] = {}
        self.guests: dict[str, Item] = {}
        # An earlier step of the plan may change them on any node, so only the validation can judge them
        self.declared_interfaces: set[str] = set()
        # Each applies the changes of one module to a Firewall. In check mode, the API does not show them.
        self.firewall: list[Callable[[Any], Any]] = []
        self._due: dict[Check, tuple[Api, dict[str, str]]] = {}

    def record(self, resource: Resource, api: Api, wanted: Sequence[Wanted], items: dict[str, Item]) -> None:
        if isinstance(resource, Guest):
            self.guests.update(items)
        else:
            self.items[type(resource)] = items
        places = {item.key: item.where for item in wanted if item.key in items}
        self.schedule(resource.cautions, api, places)

    def schedule(self, check: Check, api: Api, places: dict[str, str]) -> None:
        """Have C(caution) check these items, when all modules of the run have recorded theirs."""
        if places and api.installed:
            self._due[check] = api, places

    def caution(self, show: Callable[[str], None]) -> None:
        """Warn of the items that were recorded since the last call."""
        for check, (api, places) in self._due.items():
            # advice never fails a run, for example that of a token which may not read the other side
            with contextlib.suppress(ProxmoxError), collecting(show) as warn:
                for finding in check(LiveState(api, self), places):
                    warn(finding)
        self._due.clear()


class LiveState:
    """Asks the API only for what a check needs, and what the run has not read already."""

    def __init__(self, api: Api, forecast: Forecast) -> None:
        self._api = api
        self._forecast = forecast
        self._items = dict(forecast.items)
        self._answers: dict[str, Any] = {}
        self._silent: set[str] = set()

    def items(self, resource: type[Resource]) -> Mapping[str, Item]:
        if (resource.since or resource.until) and not resource.known_in(self._api.client.version):
            return {}
        if resource not in self._items:
            definition = resource()
            present = read_present(definition, definition.rows(self._api))
            self._items[resource] = {key: one.config(definition) for key, one in present.items()}
        return self._items[resource]

    def nodes(self) -> set[str]:
        return {str(row["node"]) for row in self._get(Node.path)}

    def guest(self, vmid: str) -> KnownGuest | None:
        if vmid in self._forecast.guests:
            return KnownGuest(self._forecast.guests[vmid], is_item=True)
        row = self._row(vmid)
        config = row and self._ask_node(row["node"], f"{row['type']}/{vmid}/config")
        return KnownGuest(config, is_item=False) if config else None

    def homes(self, vmid: str) -> set[str]:
        known = self._row(vmid) or self._forecast.guests.get(vmid, {})
        return {known["node"]} if known.get("node") else self.nodes()

    def interfaces(self, node: str) -> Mapping[str, Item]:
        rows = self._ask_node(node, "network") or ()
        return {row["iface"]: row for row in rows if row["iface"] not in self._forecast.declared_interfaces}

    def lagging_jobs(self, vmid: str) -> list[Job]:
        guest = self._row(vmid)
        if guest is None:
            return []
        found = []
        for job in map(Job.of, self._ask_node(guest["node"], "replication") or ()):
            # a batch may have created the job a moment ago
            unproven = not job.synced and not self._forecast.of_batch
            if str(job.vmid) == vmid and job.enabled and (job.failures or unproven):
                found.append(job)
        return found

    def _row(self, vmid: str) -> Item | None:
        for row in self._get(Guest.path, type="vm"):
            if str(row["vmid"]) == vmid:
                return dict(row)
        return None

    def _ask_node(self, node: str, path: str) -> Any:
        """Return None if the node does not answer, so that the others are still checked."""
        if node in self._silent:
            return None
        if not any(row["node"] == node and row["status"] != "offline" for row in self._get(Node.path)):
            return None
        try:
            with self._api.client.limited_to(_PATIENCE):
                return self._get(f"/nodes/{node}/{path}")
        except ProxmoxError as error:
            has_answered = isinstance(error, ApiError) and error.status <= HTTPStatus.NOT_IMPLEMENTED
            if not has_answered:
                self._silent.add(node)
            self._answers[f"/nodes/{node}/{path}"] = None
            return None

    def _get(self, path: str, **params: str) -> Any:
        if path not in self._answers:
            self._answers[path] = self._api.get(path, **params)
        return self._answers[path]
