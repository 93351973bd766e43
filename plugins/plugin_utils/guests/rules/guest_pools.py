# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Pools that contradict the option C(pool) of a guest."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ....module_utils.access.pool_run import find_conflicts
from ....module_utils.access.pools import Pool
from ....module_utils.core.findings import Finding
from ....module_utils.definitions.changes import Wanted
from ...inventory.inventory import Inventory
from ...inventory.resources import readable
from .guests import declared


def guest_pools(inventory: Inventory) -> Iterator[Finding]:
    for host in inventory:
        if Pool.variable in host.broken or "deleted" in (host.get("pve_access_state"), host.get("pve_guest_state")):
            continue
        pools = []
        for name, item in readable(host, Pool()).items():
            pools.append(Wanted(name, f"{Pool.variable}[{name}]", None, item))
        for item in host.absent.get(Pool.variable, {}).values():
            name = str(item.get("poolid"))
            pools.append(Wanted(name, f"{Pool.variable}[{name}]", None, {}, absent=True))
        if not pools:
            continue
        named = {vmid: item["pool"] for vmid, item in declared(host)[0].items() if "pool" in item}
        for finding in find_conflicts(pools, named):
            yield replace(finding, host=host.name)


RULES = (guest_pools,)
