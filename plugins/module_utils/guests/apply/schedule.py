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

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from functools import partial

from ...core.workers import ALL, Job
from ...definitions.changes import Change
from ...guest_config.guest import CONTAINER
from ...guest_config.options import GuestOptions
from ...guest_config.volume_id import find_owners
from ...view.cluster import ClusterView
from ..planning.plan import GuestPlan

# At about a second for each allocation, the last of them still gets the lock
_PER_STORAGE = 8


@dataclass(frozen=True)
class Schedule:
    """C(plans) are by VMID, in the order of the changes. C(rebuilt): the VMIDs whose creation first destroys a guest."""

    plans: Mapping[str, GuestPlan]
    view: ClusterView
    per_node: int
    rebuilt: Collection[str] = ()

    def make_jobs(self, changes: Sequence[Change], make: Callable[[Change], None]) -> list[Job]:
        order, jobs = _Order(), []
        for change in changes:
            plan = self.plans[change.key]
            if self.per_node == 1 or len(changes) == 1:
                jobs.append(Job(change.key, partial(make, change), {ALL: 1}))
            else:
                predecessors = order.add(plan, in_turn=self._keeps_its_place(plan))
                jobs.append(Job(change.key, partial(make, change), self._list_claims(plan), predecessors))
        return jobs

    def list_nodes(self, plan: GuestPlan) -> set[str]:
        """The task of a clone runs on the node of its source."""
        nodes, source = {self._find_node(plan)}, _get_source(plan)
        if source in self.plans:
            nodes.add(self._find_node(self.plans[source]))
        elif source and source in self.view.guests.by_vmid:
            nodes.add(self.view.guests.by_vmid[source].node)
        return nodes

    def list_storage_locks(self, plan: GuestPlan) -> set[str]:
        locks = set()
        for storage in list_storages(plan):
            if self.view.storages.get(storage).is_shared:
                locks.add(f"storage {storage}")
                continue
            for node in self.list_nodes(plan):
                locks.add(f"storage {storage} on {node}")
        return locks

    def _find_node(self, plan: GuestPlan) -> str:
        return plan.guest.node or self.view.api.client.node

    def _keeps_its_place(self, plan: GuestPlan) -> bool:
        """Changed settings and rebuilds may interrupt guests that stand in for each other, without the inventory saying so."""
        if plan.action == "update":
            return plan.changed != {"running"}
        return plan.vmid in self.rebuilt

    def _list_claims(self, plan: GuestPlan) -> dict[str, int]:
        claims = {f"node {node}": self.per_node for node in self.list_nodes(plan)}
        per_storage = max(_PER_STORAGE, self.per_node)
        if plan.to_set.template or plan.vmid in self.rebuilt:
            per_storage = 1
        claims |= dict.fromkeys(self.list_storage_locks(plan), per_storage)
        source = _get_source(plan)
        if source and self._needs_source_alone(plan, source):
            claims[f"source {source}"] = 1
        elif source:
            claims[f"source {source}"] = self.per_node
        if not plan.is_new:
            # only one of two guests may name the other
            for vmid in (plan.vmid, *plan.wanted.apart_from):
                claims[f"guest {vmid}"] = 1
        return claims

    def _needs_source_alone(self, plan: GuestPlan, source: str) -> bool:
        """The list of guests may be some seconds old, so only a template is known to be off."""
        if source in self.plans:
            is_template = bool(self.plans[source].after.template)
        else:
            is_template = source in self.view.guests.by_vmid and self.view.guests.by_vmid[source].is_template
        if plan.kind is CONTAINER or not is_template:
            return True
        if len(self.list_nodes(plan)) == 1:
            return False
        return any(storage.is_shared and storage.has_block_devices for storage in self.view.storages.by_name.values())


def list_storages(plan: GuestPlan) -> list[str]:
    """Return the storage of each volume, and those that a clone only passes through."""
    final = [disk.storage for disk in plan.after.disks.values() if disk.storage]
    return final + [storage for storage in plan.first_storages if storage not in final]


def _get_source(plan: GuestPlan) -> str:
    if plan.is_new and not plan.to_set.source:
        return plan.to_set.clone
    return ""


def _list_volume_owners(options: GuestOptions) -> set[str]:
    """Return the VMIDs of the guests whose volumes these options attach or copy."""
    texts = [options.args, *options.lxc]
    for disk in options.disks.values():
        texts += [disk.location, disk.import_from]
    for device in options.passthrough.values():
        texts.append(device.path)
    return find_owners(" ".join(texts))


class _Order:
    """Tells each change which of the earlier ones it has to wait for."""

    def __init__(self) -> None:
        self._kept: set[str] = set()
        self._removed: set[str] = set()
        self._last_in_turn: set[str] = set()
        self._since_last_in_turn: set[str] = set()
        # the startup order, by VMID
        self._starting: dict[str, float] = {}
        self._stopping: dict[str, float] = {}

    def add(self, plan: GuestPlan, *, in_turn: bool) -> set[str]:
        predecessors = self._last_in_turn | self._add_power_change(plan)
        if in_turn:
            predecessors |= self._since_last_in_turn
            self._last_in_turn, self._since_last_in_turn = {plan.vmid}, set()
        else:
            self._since_last_in_turn.add(plan.vmid)
        if plan.is_removal:
            # nothing is destroyed if a change fails, and a template outlasts its clones
            predecessors |= self._kept
            if plan.before.template:
                predecessors |= self._removed
            self._removed.add(plan.vmid)
            return predecessors
        predecessors |= self._kept & {_get_source(plan), *_list_volume_owners(plan.to_set)}
        self._kept.add(plan.vmid)
        return predecessors

    def _add_power_change(self, plan: GuestPlan) -> set[str]:
        """A guest that starts may need the memory, the address or a device of one that stops, or take over its work."""
        order = plan.after.startup.order
        if plan.is_new:
            order = plan.to_set.startup.order
        if plan.to_set.running:
            earlier = {vmid for vmid, other in self._starting.items() if other < order}
            self._starting[plan.vmid] = order
            return earlier.union(self._stopping)
        if plan.is_removal or (plan.to_set.running is False and not plan.is_new):
            earlier = {vmid for vmid, other in self._stopping.items() if other > order}
            self._stopping[plan.vmid] = order
            return earlier.union(self._starting)
        return set()
