# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Design warnings about Ceph pools that do not fit the OSDs of the inventory."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ....module_utils.core.findings import Finding
from ...inventory.inventory import Inventory
from .. import pool_fit
from ..pool_demands import list_demands
from .ceph import OSDS


def fit(inventory: Inventory) -> Iterator[Finding]:
    """The pools are the same on all nodes, so the first one speaks for the cluster."""
    first = next(iter(inventory), None)
    if first is None or any(OSDS in host.broken for host in inventory):
        return
    osds = [
        osd
        for host in inventory
        for osd in pool_fit.list_declared_osds(host.name, (entry for _place, entry in host.items(OSDS)))
    ]
    for finding in pool_fit.review(first, list_demands(first), osds):
        yield from (replace(finding, host=host.name) for host in inventory)


RULES = (fit,)
