# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the earlier modules of a run would create, for a view of the cluster in check mode."""

from __future__ import annotations

from ..api.connection import Api
from ..core.parsers import MIB
from ..definitions.resource import Item, Resource
from ..guest_config.options import parse_options
from ..guest_config.storages import FreeSpace
from ..view.answers import Planned, Row
from . import in_use
from .cluster import Guest


def read_planned(api: Api) -> Planned:
    return Planned(
        storages=_list_planned_storages(api),
        snippets=_list_expected(api, "snippet"),
        vnets=api.forecast.vnets if api.forecast else {},
        mappings=_list_expected(api, "hardware mapping"),
        pools=_list_planned_pools(api),
        guests=api.expected(Guest),
        removed_guests=in_use.removed_guests(api),
        memory=_list_planned_memory(api),
        interfaces=api.forecast.interfaces if api.forecast else {},
        joining=api.forecast.joining if api.forecast else {},
        links=api.forecast.links if api.forecast else {},
        taken_space=_share_space(api),
    )


def _list_expected(api: Api, name: str) -> set[str]:
    """By the name of a resource, because its definition imports this file."""
    return {key for resource, key in api.planned if getattr(resource, "name", "") == name}


def _share_space(api: Api) -> tuple[FreeSpace, FreeSpace] | None:
    """In a real run, the storages show what earlier modules have taken."""
    if not (api.forecast and api.only_compares):
        return None
    taken: tuple[FreeSpace, FreeSpace] = api.forecast.taken_space or (FreeSpace(), FreeSpace())
    api.forecast.taken_space = taken
    return taken


def _list_planned_storages(api: Api) -> dict[str, Row]:
    rows: dict[str, Row] = {name: {} for name in _list_expected(api, "storage")}
    if not api.forecast:
        return rows
    for resource, items in api.forecast.items.items():
        if resource.name == "storage":
            for name in rows.keys() & items.keys():
                rows[name] = _make_row(resource, items[name])
    return rows


def _make_row(resource: type[Resource], storage: Item) -> Row:
    """Return a storage as the API would."""
    variant = resource.variants.get(storage.get("type"))
    row = dict(variant.implied) if variant else {}
    for option, value in storage.items():
        row[option.replace("_", "-")] = ",".join(map(str, value)) if isinstance(value, list) else value
    return row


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
