# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The storages of a cluster, whether a node can use them, and their volumes."""

from __future__ import annotations

import re
from functools import cached_property

from ..core.errors import ApiError
from ..guest_config import content_types
from ..guest_config.devices import find_storage
from ..guest_config.storages import FreeSpace, NodeStorage, Storage, StoredVolume
from ..guest_config.values import get_text
from ..guest_config.volume_id import VolumeId, name_of
from .answers import Answers
from .nodes import Nodes

# Where a volume is in the storage's list of contents
_FILE_CONTENT = re.compile(r"[^:]+:(vztmpl|iso|import)/")


class Storages:
    def __init__(self, answers: Answers, nodes: Nodes) -> None:
        self._answers = answers
        self._nodes = nodes

    @cached_property
    def by_name(self) -> dict[str, Storage]:
        return {name: Storage(name, row) for name, row in self._answers.read_table("/storage", "storage").items()}

    @cached_property
    def listed(self) -> dict[tuple[str, str], NodeStorage]:
        """By node and name, as pvestatd has last reported them."""
        storages = {}
        for row in self._answers.resources:
            if row["type"] == "storage":
                storages[get_text(row, "node"), get_text(row, "storage")] = NodeStorage.from_resource(row)
        return storages

    @cached_property
    def taken_space(self) -> tuple[FreeSpace, FreeSpace]:
        """What the guests that this run has placed so far take at least, and at most."""
        return self._answers.planned.taken_space or (FreeSpace(), FreeSpace())

    def get(self, name: str) -> Storage:
        return self.by_name.get(name) or Storage(name)

    def list_of_ceph(self, *types: str) -> list[Storage]:
        """Return those of the cluster's own Ceph. The others name their monitors."""
        return [one for one in self.by_name.values() if one.type in types and not one.settings.get("monhost")]

    def get_settled(self, name: str) -> Storage:
        """Return a storage as the earlier modules of the same run leave it."""
        if name in self._answers.planned.storages:
            return Storage(name, self._answers.planned.storages[name])
        return self.get(name)

    def read_on(self, node: str, content: str | None = None) -> dict[str, NodeStorage]:
        """Return the storages that are enabled on a node."""
        rows = self._answers.read_table(f"/nodes/{node}/storage", "storage", enabled=True, content=content)
        return {name: NodeStorage.from_status(node, row) for name, row in rows.items()}

    def read_for_guests_on(self, node: str) -> dict[str, NodeStorage]:
        """Return those that can hold volumes. Proxmox then leaves out a CephFS, which hangs while its Ceph is down."""
        # newer releases have further types, which older ones would refuse
        types: set[str] = set()
        for storage in self.by_name.values():
            types.update(filter(content_types.is_for_guests, storage.content))
        return self.read_on(node, ",".join(sorted(types)) or "images")

    def is_inactive(self, node: str, name: str) -> bool:
        """A node that has joined inherits all definitions, also without their disks. It is only asked in case of doubt."""
        listed = self.listed.get((node, name))
        if (
            not (listed and listed.is_in_doubt)
            or self._nodes.is_offline(node)
            or name in self._answers.planned.storages
        ):
            return False
        return self.reports_inactive(node, name)

    def reports_inactive(self, node: str, name: str) -> bool:
        """Without an answer, the storage counts as active, and its use shows the error."""
        try:
            storage = self.read_for_guests_on(node).get(name) or self.read_on(node).get(name)
        except ApiError:
            return False
        return storage is not None and not storage.is_active

    def is_usable(self, node: str, name: str) -> bool:
        return self.get(name).is_enabled_on(node) and not self.is_inactive(node, name)

    def list_nodes_with(self, storage: str) -> list[str]:
        nodes = []
        for node, name in sorted(self.listed):
            if name == storage and not self._nodes.is_offline(node) and not self.is_inactive(node, storage):
                nodes.append(node)
        return nodes

    def is_only_elsewhere(self, node: str, storage: str) -> bool:
        """Return whether other nodes have the storage, and this one only its definition."""
        return self.is_inactive(node, storage) and bool(self.list_nodes_with(storage))

    def list_volumes(
        self, node: str, storage: str, content: str | None = None, vmid: int | str | None = None
    ) -> list[StoredVolume]:
        rows = self._answers.read_rows(f"/nodes/{node}/storage/{storage}/content", content=content, vmid=vmid)
        return list(map(StoredVolume.from_row, rows))

    def find_volumes(
        self, node: str, storage: str, content: str | None = None, vmid: int | str | None = None
    ) -> list[StoredVolume]:
        try:
            return self.list_volumes(node, storage, content, vmid)
        except ApiError:
            # there is no such storage, or it is offline
            return []

    def lists_volume(self, node: str, volume: str) -> bool:
        """Raise ApiError if the storage does not answer."""
        return name_of(volume) in {name_of(found.id) for found in self.list_volumes(node, find_storage(volume))}

    def lacks_local_volume(self, node: str, volume: str) -> bool:
        """Shared storages are not listed, which may take long. A missing answer, or a filtered one, tells nothing."""
        storage, parsed = self.get_settled(find_storage(volume)), VolumeId.parse(volume)
        if not (parsed and storage.is_local and self._answers.api.sees_all):
            return False
        try:
            return not self.lists_volume(node, volume)
        except ApiError:
            return False

    def read_volume(self, node: str, volume: str) -> StoredVolume:
        row = self._answers.read_row(f"/nodes/{node}/storage/{find_storage(volume)}/content/{volume}")
        return StoredVolume.from_row({**row, "volid": volume})

    def find_volume(self, node: str, volume: str) -> StoredVolume | None:
        try:
            return self.read_volume(node, volume)
        except ApiError:
            return None

    def find_files_like(self, node: str, volume: str) -> set[str]:
        """Return the volumes of the same sort on the same storage, with the images that this run downloads."""
        content = "images"
        if named := _FILE_CONTENT.match(volume):
            content = named[1]
        # a node that joins gets the images of the inventory, like the others
        if node in self._answers.planned.joining:
            node = self._answers.api.client.node
        stored = self.find_volumes(node, find_storage(volume) or volume, content)
        return {found.id for found in stored}.union(self._answers.planned.images)

    def describe_import(self, node: str, volume: str) -> dict[str, object]:
        """Return what Proxmox knows of a VM of another hypervisor."""
        storage, _colon, name = volume.partition(":")
        return dict(self._answers.read_row(f"/nodes/{node}/storage/{storage}/import-metadata", volume=name))
