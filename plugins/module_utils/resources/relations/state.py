# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The state that a run would leave, for the checks of settings that defeat each other (C(Resource.cautions)).

A check is written once. The validation gives it what the inventory declares, and a module what exists plus what is declared.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, Protocol

from ...api.connection import Api
from ...api.product import BACKUP_SERVER
from ...core.errors import ProxmoxError
from ...core.findings import Finding
from ...core.grouping import collecting
from ...definitions.changes import Wanted
from ...definitions.resource import Item, Resource
from ..cluster import Guest


class Items(Protocol):
    """All that the checks of a backup server need. C(cluster_state.State) has the rest."""

    def items(self, resource: type[Resource]) -> Mapping[str, Item]:
        """Return the items in the format of C(config), by identity."""


Check = Callable[[Any, Mapping[str, str]], Iterable[Finding]]


class Forecast:
    """What the modules of one run leave behind. C(of_batch): the run is not that of a single module."""

    def __init__(self, *, of_batch: bool = False) -> None:
        self.of_batch = of_batch
        # The modules of the current batch
        self.parts: Sequence[Any] = ()
        self.items: dict[type[Resource], dict[str, Item]] = {}
        self.guests: dict[str, Item] = {}
        # In a plan: an earlier step takes a disk or a pool into use that has data already
        self.adopts_disks = False
        # In a plan, by node: the interfaces that an earlier step leaves, and the memory of a node that joins
        self.interfaces: dict[str, Mapping[str, Item]] = {}
        self.joining: dict[str, int] = {}
        self.links: dict[str, Sequence[str]] = {}
        # In check mode, the VNets after a change of SDN, each with the nodes to which its zone is limited
        self.vnets: dict[str, Sequence[str]] = {}
        # In check mode, by VMID: the guests that an earlier module would create or change (picture.py), and the space for them
        self.pictures: dict[str, Any] = {}
        self.taken_space: Any = None
        # The nodes that do not answer, and the guests that cannot be read, are not asked again for each check
        self.silent: set[str] = set()
        self.unreadable: set[str] = set()
        # What the HA manager does because of the current call, once that is known (ha/run.py)
        self.ha_consequences: list[Any] | None = None
        self.is_recovering = False
        # Each applies the changes of one module to a Firewall. In check mode, the API does not show them.
        self.firewall: list[Callable[[Any], Any]] = []
        # By VMID, the firewalls of the batch that are not written yet, for a guest that it creates (firewall/guest_run.py)
        self.new_firewalls: dict[str, Any] = {}
        # By the ID of a listed image, a function that returns why the file on a node is not that image
        self.images: dict[str, Callable[[str], str | None]] = {}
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
                for finding in check(self.read_state(api), places):
                    warn(finding)
        self._due.clear()

    def read_state(self, api: Api) -> Items:
        if api.client.product is BACKUP_SERVER:
            return LiveItems(api, self)
        # only a call with resources of a cluster gets this file (shipping/subjects.py)
        from .cluster_state import LiveState

        return LiveState(api, self, LiveItems(api, self).items)


class LiveItems:
    """Asks the API only for what a check needs, and what the run has not read already."""

    def __init__(self, api: Api, forecast: Forecast) -> None:
        self._api = api
        self._forecast = forecast
        self._items = dict(forecast.items)

    def items(self, resource: type[Resource]) -> Mapping[str, Item]:
        if (resource.since or resource.until) and not resource.known_in(self._api.client.version):
            return {}
        if resource not in self._items:
            # only a call with resources gets this file (shipping/subjects.py)
            from .prediction import read_items

            self._items[resource] = read_items(self._api, resource())
        return self._items[resource]
