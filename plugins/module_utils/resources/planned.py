# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the earlier modules of a run would create, for a view of the cluster in check mode."""

from __future__ import annotations

from ..api.connection import Api
from ..core.parsers import MIB
from ..guests.options import parse_options
from ..view.answers import Planned
from . import in_use
from .cluster import Guest


def read_planned(api: Api) -> Planned:
    return Planned(
        storages=_list_expected(api, "storage"),
        snippets=_list_expected(api, "snippet"),
        vnets=_list_expected(api, "VNet"),
        mappings=_list_expected(api, "hardware mapping"),
        pools=_list_planned_pools(api),
        guests=api.expected(Guest),
        removed_guests=in_use.removed_guests(api),
        memory=_list_planned_memory(api),
        interfaces=api.forecast.interfaces if api.forecast else {},
        joining=api.forecast.joining if api.forecast else {},
    )


def _list_expected(api: Api, name: str) -> set[str]:
    """By the name of a resource, because its definition imports this file."""
    return {key for resource, key in api.planned if getattr(resource, "name", "") == name}


def _list_planned_memory(api: Api) -> dict[str, tuple[str, int]]:
    items = api.forecast.guests if api.forecast else {}
    memory = {}
    for vmid in api.expected(Guest) & items.keys():
        guest = parse_options(items[vmid])
        if guest.node and guest.memory and not guest.template:
            memory[vmid] = guest.node, guest.memory * MIB
    return memory


def _list_planned_pools(api: Api) -> set[str]:
    """A batch creates the pools of its guests first, even outside check mode."""
    pools = _list_expected(api, "pool")
    if not api.forecast:
        return pools
    for part in api.forecast.parts:
        for resource, items in part.listings:
            if resource.module == "pool":
                pools.update(item.key for item in items if not item.absent)
    return pools
