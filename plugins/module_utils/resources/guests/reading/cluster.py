# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The view of a real cluster. Each answer is read when somebody needs it, and then kept, so a view serves one step."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache, partial

from ....api import guest_locks
from ....api.connection import Api
from ....core.errors import ProxmoxError
from ....core.parsers import MIB
from ....guests import storages
from ....guests.cluster_view import ClusterView, Planned, read_listing
from ....guests.config import GuestConfig, Section
from ....guests.devices import find_storage
from ....guests.lazy import LazyLookup, LazyMapping
from ....guests.options import parse_options
from ....guests.storages import StoredVolume
from ....guests.values import get_switch
from ....node.machine import Machine
from ... import in_use, versions
from ...cluster import Guest
from ...mappings import HardwareMapping
from ...new_vmids import NewVmids
from ...replication import runs
from ...sdn.objects import Vnet
from ...storage import Storage
from .. import foreign, located
from ..image_files.snippets import GuestSnippet
from ..images import GuestImage, volume_id
from ..node_files import NodeFiles


def read_cluster(api: Api, machine: Machine | None = None) -> ClusterView:
    machine = machine or Machine()
    resources = cache(lambda: ClusterView.from_resources(api.get("/cluster/resources")))
    vmid_limits = cache(partial(NewVmids.read, api, machine))
    return ClusterView(
        nodes=LazyMapping(lambda: resources().nodes),
        guests=LazyMapping(lambda: resources().guests),
        storages=LazyMapping(partial(storages.read_storages, api)),
        listed_storages=LazyMapping(lambda: resources().listed_storages),
        maintenance=LazyMapping(partial(located.drained, api)),
        planned=_collect_planned(api),
        is_remote=bool(api.host),
        find_local_node=lambda: api.client.node,
        list_pools=cache(partial(_read_column, api, "/pools", "poolid")),
        list_replicated_guests=cache(partial(_read_column, api, runs.PATH, "guest")),
        keeps_case_of_tags=partial(_keeps_case_of_tags, api),
        forbids_used_vmids=lambda: vmid_limits().unique,
        vmid_objections=LazyLookup(lambda vmid: vmid_limits().objection(int(vmid))),
        configs=LazyLookup(lambda path: Section.from_answer(api.get(f"{path}/config"))),
        current_configs=LazyLookup(lambda path: Section.from_answer(api.get(f"{path}/config", current=True))),
        whole_configs=LazyLookup(lambda path: GuestConfig.from_pending_rows(api.get(f"{path}/pending"))),
        snapshots=LazyLookup(lambda path: sorted(_read_column(api, f"{path}/snapshot", "name") - {"current"})),
        running=LazyLookup(lambda path: guest_locks.runs(api.get(f"{path}/status/current"))),
        linkable=LazyLookup(lambda path: bool(api.get(f"{path}/feature", feature="clone")["hasFeature"])),
        versions=LazyLookup(partial(versions.of_node, api)),
        bridges=LazyLookup(lambda node: _read_column(api, f"/nodes/{node}/network", "iface", type="any_bridge")),
        enabled_storages=LazyLookup(partial(storages.read_node_storages, api)),
        inactive_storages=LazyLookup(lambda place: storages.is_inactive(api, place[0], place[1])),
        volumes=LazyLookup(partial(_read_volume, api)),
        import_descriptions=LazyLookup(lambda place: foreign.described(api, place[0], place[1])),
        mappings=LazyLookup(partial(_read_mappings, api)),
        path_errors=LazyLookup(partial(_probe_path, api)),
        listings=LazyLookup(partial(read_listing, api)),
        files=LazyLookup(lambda path: machine.read(path) or ""),
    )


def _collect_planned(api: Api) -> Planned:
    return Planned(
        storages=api.expected(Storage),
        images=set(map(volume_id, api.expected(GuestImage))),
        snippets=api.expected(GuestSnippet),
        vnets=api.expected(Vnet),
        mappings=api.expected(HardwareMapping),
        pools=_list_planned_pools(api),
        guests=api.expected(Guest),
        removed_guests=in_use.removed_guests(api),
        memory=_list_planned_memory(api),
    )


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
    pools = set()
    for resource, name in api.planned:
        if getattr(resource, "module", "") == "pool":
            pools.add(name)
    if not api.forecast:
        return pools
    for part in api.forecast.parts:
        for resource, items in part.listings:
            if resource.module == "pool":
                pools.update(item.key for item in items if not item.absent)
    return pools


def _read_column(api: Api, path: str, key: str, **params: str) -> set[str]:
    return {str(row[key]) for row in api.get(path, **params)}


def _keeps_case_of_tags(api: Api) -> bool:
    style: Mapping[str, object] = api.get("/cluster/options").get("tag-style") or {}
    return bool(get_switch(style, "case-sensitive"))


def _read_volume(api: Api, place: tuple[str, str]) -> StoredVolume:
    node, volume = place
    return StoredVolume.from_row(volume, api.get(f"/nodes/{node}/storage/{find_storage(volume)}/content/{volume}"))


def _read_mappings(api: Api, place: tuple[str, str]) -> list[str]:
    node, mapping_type = place
    names = []
    for row in api.get(f"/cluster/mapping/{mapping_type}"):
        if f"node={node}" in ",".join(row.get("map", ())).split(","):
            names.append(row["id"])
    return names


def _probe_path(api: Api, place: tuple[str, str]) -> str:
    """Return why a path of a node cannot be used, or an empty text."""
    node, path = place
    try:
        NodeFiles(api).work(node, 'stat -L "$1"', path)
    except ProxmoxError as error:
        return error.message.removesuffix(".")
    return ""
