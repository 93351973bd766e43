# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which changes of guests may run at once (PVE/API2/Qemu.pm, PVE/API2/LXC.pm, PVE/Storage.pm).

- Clones of a stopped VM share the lock of their source. A clone of a container or of a running VM has it alone.
- Allocating, freeing or converting a volume locks its storage: on that node, or in the whole cluster if it is shared. A task
  gives up after 10 seconds, and a conversion then leaves half a template.
- A clone to another node deactivates the volumes of its source, which another clone may be about to open.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import cached_property, partial
from typing import Any

from ...api.connection import Api
from ...core.changes import Change
from ...core.kinds import read_bool
from ...core.resource import Item
from ...core.workers import ALL, Job
from . import located
from .checks import GuestChecks
from .cloning import FIRST_STORAGES
from .startup import Startup

# At about a second for each allocation, the last of them still gets the lock
_PER_STORAGE = 8


class Schedule:
    """C(rebuilt): the VMIDs whose creation first destroys a guest."""

    def __init__(self, guest: GuestChecks, api: Api, per_node: int, rebuilt: Collection[str]) -> None:
        self._guest, self._api, self._per_node, self._rebuilt = guest, api, per_node, rebuilt
        self._planned: dict[str, Change] = {}

    def jobs(self, changes: Sequence[Change], make: Callable[[Change], None]) -> list[Job]:
        self._planned = {change.key: change for change in changes}
        if self._per_node == 1 or len(changes) == 1:
            return [Job(change.key, partial(make, change), {ALL: 1}) for change in changes]
        order = _Order()
        jobs = []
        for change in changes:
            after = order.add(change, in_turn=self._keeps_its_place(change))
            jobs.append(Job(change.key, partial(make, change), self._claims(change), after))
        return jobs

    def _keeps_its_place(self, change: Change) -> bool:
        """Changed settings and rebuilds may interrupt guests that stand in for each other, without the inventory saying so."""
        if change.action == "update":
            return bool(change.to_unset) or change.to_set.keys() != {"running"}
        return change.key in self._rebuilt

    def node(self, change: Change) -> str:
        if change.present:
            return str(change.present.raw["location"])
        return str(self._values(change).get("node") or self._api.client.node)

    def nodes(self, change: Change) -> set[str]:
        """The task of a clone runs on the node of its source."""
        source = _source(change)
        if source in self._planned:
            return {self.node(change), self.node(self._planned[source])}
        if source and source in self._rows:
            return {self.node(change), self._rows[source]["node"]}
        return {self.node(change)}

    def storages(self, change: Change) -> list[str]:
        """Return the storage of each volume, and those that a clone only passes through."""
        values = self._values(change)
        final = [entry["storage"] for _place, entry in self._guest.volumes(values) if "storage" in entry]
        return final + [name for name in values.get(FIRST_STORAGES, ()) if name not in final]

    def storage_locks(self, change: Change) -> set[str]:
        found = set()
        for name in self.storages(change):
            if read_bool(self._storages.get(name, {}).get("shared", 0)):
                found.add(f"storage {name}")
            else:
                found |= {f"storage {name} on {node}" for node in self.nodes(change)}
        return found

    def _values(self, change: Change) -> Item:
        if change.present:
            return {**change.present.values, **change.to_set}
        return self._guest.predicted(change)

    def _claims(self, change: Change) -> dict[str, int]:
        claims = {f"node {node}": self._per_node for node in self.nodes(change)}
        alone = change.to_set.get("template") or change.key in self._rebuilt
        per_storage = 1 if alone else max(_PER_STORAGE, self._per_node)
        claims |= dict.fromkeys(self.storage_locks(change), per_storage)
        if source := _source(change):
            claims[f"source {source}"] = 1 if self._has_source_alone(change, source) else self._per_node
        if change.present and change.wanted:
            # only one of two guests may name the other
            partners = change.goal.values.get("apart_from") or ()
            claims |= {f"guest {vmid}": 1 for vmid in (change.key, *partners)}
        return claims

    def _has_source_alone(self, change: Change, source: str) -> bool:
        """The list of guests may be some seconds old, so only a template is known to be off."""
        if source in self._planned:
            template = self._values(self._planned[source]).get("template")
        else:
            template = self._rows.get(source, {}).get("template")
        if self._guest.type == "lxc" or not template:
            return True
        return len(self.nodes(change)) > 1 and self._has_shared_block_devices

    @cached_property
    def _has_shared_block_devices(self) -> bool:
        """Whether a shared storage has volumes that a node activates."""
        shared = [row for row in self._storages.values() if read_bool(row.get("shared", 0))]
        return any(row["type"] == "lvm" or read_bool(row.get("krbd", 0)) for row in shared)

    @cached_property
    def _rows(self) -> Mapping[str, located.Row]:
        return located.guests(self._api)

    @cached_property
    def _storages(self) -> dict[str, Mapping[str, Any]]:
        return {row["storage"]: row for row in self._api.get("/storage")}


def _source(change: Change) -> str:
    if change.action != "create" or change.goal.values.get("source"):
        return ""
    return str(change.goal.values.get("clone") or "")


class _Order:
    """Tells each change which of the earlier ones it has to wait for."""

    def __init__(self) -> None:
        self._kept: set[str] = set()
        self._removed: set[str] = set()
        self._last_in_turn: set[str] = set()
        self._since: set[str] = set()
        # VMIDs by their startup order
        self._starting: dict[float, set[str]] = {}
        self._stopping: dict[float, set[str]] = {}

    def add(self, change: Change, *, in_turn: bool) -> set[str]:
        after = self._last_in_turn | self._for_power(change)
        if in_turn:
            after |= self._since
            self._last_in_turn, self._since = {change.key}, set()
        else:
            self._since.add(change.key)
        if change.action == "delete":
            # nothing is destroyed if a change fails, and a template outlasts its clones
            after |= self._kept
            if change.present and change.present.values.get("template"):
                after |= self._removed
            self._removed.add(change.key)
            return after
        owners = re.findall(r"\b(?:vm|base|subvol|basevol)-(\d+)-", str(change.to_set))
        after |= self._kept & {_source(change), *owners}
        self._kept.add(change.key)
        return after

    def _for_power(self, change: Change) -> set[str]:
        """A guest that starts may need the memory, the address or a device of one that stops, or take over its work."""
        running = False if change.action == "delete" else change.to_set.get("running")
        order = Startup.after(change).order
        groups = []
        if running:
            groups = [vmids for other, vmids in self._starting.items() if other < order]
            groups += self._stopping.values()
            self._starting.setdefault(order, set()).add(change.key)
        elif running is False and change.present:
            groups = [vmids for other, vmids in self._stopping.items() if other > order]
            groups += self._starting.values()
            self._stopping.setdefault(order, set()).add(change.key)
        return set().union(*groups)
