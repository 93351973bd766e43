# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The flow of the module C(pool), which shares the membership of guests with the option C(pool) of their own modules."""

from __future__ import annotations

import copy
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, Protocol

from ..api.connection import Api
from ..core.findings import Finding
from ..definitions.absence import Listing
from ..definitions.changes import Present, Wanted
from ..definitions.running_module import RunningModule
from ..resources.cluster import Guest
from ..resources.run import ResourceModule, Run

OPTION = "guest_pools"
# By VMID, the pool that the item of a guest names. None: it says that the guest is in no pool.
GuestPools = Mapping[str, "str | None"]


class Part(RunningModule, Protocol):
    """One module of a batch (batch.py)."""

    listings: list[Listing]
    wanted: list[Wanted]
    memory: Any

    @property
    def removes(self) -> bool:
        pass


def find_conflicts(pools: Sequence[Wanted], guest_pools: GuestPools) -> Iterator[Finding]:
    """Find the pools that contradict the option C(pool) of a guest. Each run would undo the last."""
    for item in pools:
        for vmid in map(str, item.values.get("vms") or ()):
            own = guest_pools.get(vmid, item.key)
            if own != item.key:
                problem = f"lists guest {vmid}, which has pool: {own or 'null'}"
                yield item.finding("vms", problem, "Take it out of this list, or set its pool to this one")
        if item.absent and item.key in guest_pools.values():
            vmid = min(vmid for vmid, pool in guest_pools.items() if pool == item.key)
            yield item.finding("", f"cannot be absent, because guest {vmid} names this pool")


class PoolModule(ResourceModule):
    def flow(self, module: RunningModule, api: Api) -> Run:
        return PoolRun(self.resource, module, api)

    def join_batch(self, own: Part, parts: Sequence[Part]) -> Iterator[Finding]:
        """Take note of the guests of the batch that name a pool, and yield the contradictions."""
        guest_pools = {**_read_guest_pools(own), **_collect_guest_pools(parts)}
        own.params[OPTION] = guest_pools
        if own.removes:
            yield from find_conflicts([replace(item, absent=True) for item in own.wanted], guest_pools)
        elif own.params["state"] != "gathered":
            yield from find_conflicts(own.wanted, guest_pools)

    def make_early_part(self, own: Part, parts: Sequence[Part]) -> Part | None:
        """Return a part that creates the pools that guests name. It has no members, which may not exist yet."""
        if own.check_mode or own.params["state"] in ("deleted", "gathered"):
            return None
        needed = set(_collect_guest_pools(parts).values()) - {None}
        early = copy.copy(own)
        early.wanted, early.params, early.memory = [], {**own.params, "state": "merged"}, None
        for item in own.wanted:
            if not item.absent and any(f"{pool}/".startswith(f"{item.key}/") for pool in needed):
                comment = {name: value for name, value in item.values.items() if name == "comment"}
                early.wanted.append(replace(item, values=comment))
        return early if early.wanted else None


class PoolRun(Run):
    def _wanted_and_present(self, state: str, wanted: Sequence[Wanted]) -> tuple[Sequence[Wanted], dict[str, Present]]:
        items, present = super()._wanted_and_present(state, wanted)
        if state in ("gathered", "deleted"):
            return items, present
        listing_pools: dict[int, set[str]] = {}
        for item in wanted:
            for vmid in item.values.get("vms") or ():
                listing_pools.setdefault(vmid, set()).add(item.key)
        return [_release_moved_guests(item, listing_pools) for item in items], present


def _release_moved_guests(item: Wanted, listing_pools: Mapping[int, set[str]]) -> Wanted:
    """A pool does not keep an unlisted guest that another pool lists."""
    if not item.values.get("vms"):
        return item
    staying = [vmid for vmid in item.values["vms"] if item.key in listing_pools.get(vmid, [item.key])]
    return replace(item, values={**item.values, "vms": staying or None})


def _read_guest_pools(module: RunningModule) -> GuestPools:
    guest_pools: dict[str, str | None] = {}
    for vmid, pool in (module.params.get(OPTION) or {}).items():
        guest_pools[str(vmid)] = None if pool is None else str(pool)
    return guest_pools


def _collect_guest_pools(parts: Sequence[Part]) -> GuestPools:
    guest_pools = {}
    for part in parts:
        for resource, items in part.listings:
            for item in items if isinstance(resource, Guest) else ():
                if "pool" in item.values and not resource.gone(item.values):
                    guest_pools[item.key] = item.values["pool"]
    return guest_pools
