# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The option C(pool) of a guest. Proxmox keeps it with the pool, not in the guest's configuration (PVE/API2/Pool.pm)."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...api.connection import Api
from ...core.changes import Change
from ...core.findings import Finding, missing
from ..access.pool_losses import PoolLosses

_PATH = "/pools"


def find_left_pool(change: Change) -> str | None:
    """Return the pool that an existing guest leaves."""
    if change.present and "pool" in (*change.to_set, *change.to_unset):
        return change.present.values.get("pool")
    return None


def find_missing_pools(api: Api, changes: Sequence[Change]) -> Iterator[Finding]:
    joining = [change for change in changes if change.to_set.get("pool")]
    if not joining:
        return
    known = {str(row["poolid"]) for row in api.get(_PATH)} | _list_planned_pools(api)
    for change in joining:
        pool = change.to_set["pool"]
        if pool not in known:
            problem = missing("pool", pool, known)
            yield change.finding("pool", problem, "Create the pool first", pending=True, absent=f"pool {pool}")


def _list_planned_pools(api: Api) -> set[str]:
    """Return the pools that the run creates before its guests."""
    planned = {name for kind, name in api.planned if getattr(kind, "module", "") == "pool"}
    for part in api.forecast.parts if api.forecast else ():
        for resource, items in part.listings:
            if resource.module == "pool":
                planned.update(item.key for item in items if not item.absent)
    return planned


def describe_losses(api: Api, changes: Sequence[Change]) -> dict[str, str]:
    """Return by VMID what the guests that leave a pool lose with it."""
    losses, sentences = PoolLosses(api), {}
    for change in changes:
        pool = find_left_pool(change)
        if pool and (lost := losses.describe(pool, change.to_set.get("pool"))):
            sentences[change.key] = f"the guest leaves the pool {pool}, and loses {lost}"
    return sentences


def write_pool(api: Api, change: Change) -> None:
    if pool := change.to_set.get("pool"):
        api.put(_PATH, poolid=pool, vms=change.key, **{"allow-move": True})
    elif pool := find_left_pool(change):
        api.put(_PATH, poolid=pool, vms=change.key, delete=True)
