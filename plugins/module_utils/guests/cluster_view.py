# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the cluster has, at one moment, for the code that decides about guests.

A view of a real cluster only reads what somebody asks for (resources/guests/reading/cluster.py). Its lookups raise the errors of
the API. The methods that begin with C(find) return nothing instead.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import NamedTuple

from ..api.connection import Api
from ..core.errors import ApiError
from .config import GuestConfig, Section
from .devices import find_storage
from .guest import KINDS, Guest
from .lazy import LazyMapping, Lookup
from .storages import NodeStorage, Storage, StoredVolume
from .values import get_number, get_text

# Where a volume is in the storage's list of contents
_FILE_CONTENT = re.compile(r"[^:]+:(vztmpl|iso|import)/")


@dataclass(frozen=True)
class Node:
    """C(memory) is in bytes, and 0 for a user without Sys.Audit. Proxmox names no C(architecture) for x86."""

    name: str
    status: str = "online"
    memory: int = 0
    architecture: str = ""


class Listing(NamedTuple):
    """A question about the volumes on a storage, with its optional filters."""

    node: str
    storage: str
    content: str | None = None
    vmid: str | None = None


def read_listing(api: Api, listing: Listing) -> list[StoredVolume]:
    filters = {}
    if listing.content:
        filters["content"] = listing.content
    if listing.vmid:
        filters["vmid"] = listing.vmid
    rows = api.get(f"/nodes/{listing.node}/storage/{listing.storage}/content", **filters)
    return [StoredVolume.from_row(str(row["volid"]), row) for row in rows]


@dataclass(frozen=True)
class Planned:
    """What earlier modules of the same run would create or change in check mode, and the guests that any of them removes."""

    storages: Collection[str] = ()
    images: Collection[str] = ()
    snippets: Collection[str] = ()
    vnets: Collection[str] = ()
    mappings: Collection[str] = ()
    pools: Collection[str] = ()
    guests: Collection[str] = ()
    removed_guests: Collection[str] = ()
    # of those guests, by VMID: the node, and the memory in bytes
    memory: Mapping[str, tuple[str, int]] = field(default_factory=dict)


@dataclass(frozen=True)
class ClusterView:
    """C(is_remote): the run uses the API from outside, and cannot read the files of the nodes."""

    nodes: Mapping[str, Node] = field(default_factory=dict)
    guests: Mapping[str, Guest] = field(default_factory=dict)
    storages: Mapping[str, Storage] = field(default_factory=dict)
    # by node and storage
    listed_storages: Mapping[tuple[str, str], NodeStorage] = field(default_factory=dict)
    # the nodes that take no guests, each with a sentence that says why
    maintenance: Mapping[str, str] = field(default_factory=dict)
    planned: Planned = field(default_factory=Planned)
    is_remote: bool = False

    find_local_node: Callable[[], str] = str
    list_pools: Callable[[], Collection[str]] = tuple
    list_replicated_guests: Callable[[], Collection[str]] = tuple
    keeps_case_of_tags: Callable[[], bool] = bool
    forbids_used_vmids: Callable[[], bool] = bool
    # by VMID, why the datacenter options do not allow it for a new guest
    vmid_objections: Lookup[str, str | None] = field(default_factory=dict)

    # by the API path of a guest. C(configs) have the pending changes applied
    configs: Lookup[str, Section] = field(default_factory=dict)
    current_configs: Lookup[str, Section] = field(default_factory=dict)
    whole_configs: Lookup[str, GuestConfig] = field(default_factory=dict)
    snapshots: Lookup[str, Sequence[str]] = field(default_factory=dict)
    running: Lookup[str, bool] = field(default_factory=dict)
    linkable: Lookup[str, bool] = field(default_factory=dict)

    # by node
    versions: Lookup[str, tuple[int, ...]] = field(default_factory=dict)
    bridges: Lookup[str, Collection[str]] = field(default_factory=dict)
    enabled_storages: Lookup[str, Mapping[str, NodeStorage]] = field(default_factory=dict)
    # by node, and a storage, a volume ID, a type of hardware mapping or a path
    inactive_storages: Lookup[tuple[str, str], bool] = field(default_factory=dict)
    volumes: Lookup[tuple[str, str], StoredVolume] = field(default_factory=dict)
    import_descriptions: Lookup[tuple[str, str], dict[str, object]] = field(default_factory=dict)
    mappings: Lookup[tuple[str, str], Sequence[str]] = field(default_factory=dict)
    path_errors: Lookup[tuple[str, str], str] = field(default_factory=dict)
    listings: Lookup[Listing, Sequence[StoredVolume]] = field(default_factory=dict)
    # by their paths on the node that runs the module
    files: Lookup[str, str] = field(default_factory=dict)

    @classmethod
    def from_resources(cls, rows: Iterable[Mapping[str, object]]) -> ClusterView:
        """Return a view that only knows the answer of C(/cluster/resources)."""
        nodes, guests, storages = {}, {}, {}
        for row in rows:
            node = get_text(row, "node")
            if row["type"] == "node":
                memory = get_number(row, "maxmem") or 0
                nodes[node] = Node(node, get_text(row, "status"), memory, get_text(row, "host-arch"))
            elif row["type"] == "storage":
                storages[node, get_text(row, "storage")] = NodeStorage.from_resource(row)
            elif row["type"] in KINDS:
                guests[get_text(row, "vmid")] = Guest.from_row(row)
        return cls(nodes, guests, listed_storages=storages)

    def without(self, vmids: Collection[str]) -> ClusterView:
        """Return the cluster as it is once these guests are removed."""
        return replace(self, guests=LazyMapping(partial(self._list_guests_except, vmids)))

    def _list_guests_except(self, vmids: Collection[str]) -> dict[str, Guest]:
        return {vmid: guest for vmid, guest in self.guests.items() if vmid not in vmids}

    def is_online(self, node: str) -> bool:
        return node in self.nodes and self.nodes[node].status == "online"

    def is_offline(self, node: str) -> bool:
        """A node that has just started is neither online nor offline for some seconds."""
        return node in self.nodes and self.nodes[node].status == "offline"

    def read_config_file(self, guest: Guest) -> GuestConfig:
        """This takes no call, and also works for an offline node. A remote run may be on a node of another cluster."""
        if self.is_remote:
            return GuestConfig()
        return GuestConfig.from_file(self.files.get(guest.config_file) or "")

    def find_config(self, guest: Guest) -> Section | None:
        """Return None for a guest that has been moved or removed since it was listed."""
        try:
            return self.configs.get(guest.path)
        except ApiError:
            return None

    def get_storage(self, name: str) -> Storage:
        return self.storages.get(name) or Storage(name)

    def get_settled_storage(self, name: str) -> Storage:
        """A storage that the same run has yet to create or change counts as unknown."""
        if name in self.planned.storages:
            return Storage(name)
        return self.get_storage(name)

    def is_inactive(self, node: str, storage: str) -> bool:
        """A node that has joined inherits all definitions, also without their disks. It is only asked in case of doubt."""
        listed = self.listed_storages.get((node, storage))
        if not (listed and listed.is_in_doubt) or self.is_offline(node) or storage in self.planned.storages:
            return False
        return bool(self.inactive_storages.get((node, storage)))

    def list_nodes_with(self, storage: str) -> list[str]:
        nodes = []
        for node, name in sorted(self.listed_storages):
            if name == storage and not self.is_offline(node) and not self.is_inactive(node, storage):
                nodes.append(node)
        return nodes

    def is_only_elsewhere(self, node: str, storage: str) -> bool:
        """Return whether other nodes have the storage, and this one only its definition."""
        return self.is_inactive(node, storage) and bool(self.list_nodes_with(storage))

    def find_volumes(self, listing: Listing) -> Sequence[StoredVolume]:
        try:
            return self.listings.get(listing) or ()
        except ApiError:
            # there is no such storage, or it is offline
            return ()

    def find_volume(self, node: str, volume: str) -> StoredVolume | None:
        try:
            return self.volumes.get((node, volume))
        except ApiError:
            return None

    def find_files_like(self, node: str, volume: str) -> set[str]:
        """Return the volumes of the same sort on the same storage, with the images that this run downloads."""
        content = "images"
        if named := _FILE_CONTENT.match(volume):
            content = named[1]
        listing = Listing(node, find_storage(volume) or volume, content)
        return {found.id for found in self.find_volumes(listing)}.union(self.planned.images)
