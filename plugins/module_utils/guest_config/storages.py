# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a storage can do, on which nodes it is available, and whether a volume fits."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field

from ..definitions.kinds import split_list
from . import content_types, storage_types
from .guest import GuestKind
from .values import get_number, get_switch, get_text

INACTIVE_HINT = "Repair it, or limit it to the nodes that have it with its option nodes"
_PLACE = ("type", "path", "pool", "namespace", "monhost", "vgname", "thinpool")


@dataclass(frozen=True)
class Storage:
    """C(settings) is its row of C(/storage). Without one, the storage is unknown, and nothing may be refused for it."""

    name: str
    settings: Mapping[str, object] = field(default_factory=dict)

    @property
    def is_known(self) -> bool:
        return bool(self.settings)

    @property
    def type(self) -> str:
        return get_text(self.settings, "type")

    @property
    def title(self) -> str:
        return f"{self.name} ({self.type})"

    @property
    def content(self) -> list[str]:
        return split_list(get_text(self.settings, "content"))

    @property
    def nodes(self) -> list[str]:
        """Those that it is limited to, if any."""
        return split_list(self.settings.get("nodes") or "")

    @property
    def is_shared(self) -> bool:
        return bool(get_switch(self.settings, "shared"))

    @property
    def is_local(self) -> bool:
        return self.is_known and not self.is_shared

    @property
    def is_disabled(self) -> bool:
        return bool(get_switch(self.settings, "disable"))

    @property
    def place(self) -> tuple[object, ...]:
        """Two storages with the same place show the same volumes."""
        return tuple(self.settings.get(key) for key in _PLACE)

    @property
    def has_block_devices(self) -> bool:
        """Whether a node has to activate a volume before it uses it."""
        return self.settings.get("type") == "lvm" or bool(get_switch(self.settings, "krbd"))

    @property
    def abilities(self) -> storage_types.Abilities | None:
        return storage_types.abilities(self.settings)

    @property
    def needs_size(self) -> bool:
        return storage_types.needs_size(self.settings)

    @property
    def breaks_replication(self) -> bool:
        return storage_types.breaks_replication(self.settings)

    @property
    def preferred_format(self) -> str | None:
        """The format for new volumes of a VM, or None if there is no choice. Its own C(format) comes first.

        As in the web interface (form/DiskStorageSelector.js), that is qcow2 wherever a storage has it. Left to itself, the API
        makes raw files, or keeps the format of an import. One such volume costs a VM its snapshots.
        """
        has_choice = storage_types.has_volume_chains(self.settings)
        if self.abilities:
            has_choice = storage_types.QCOW2 in self.abilities.snapshots
        if not has_choice:
            return None
        if self.settings.get("format") in (storage_types.RAW, storage_types.VMDK):
            return get_text(self.settings, "format")
        return storage_types.QCOW2

    def takes(self, kind: GuestKind) -> bool:
        return content_types.takes(self.settings.get("content"), kind.content)

    def is_defined_for(self, node: str) -> bool:
        return node in self.nodes or not self.nodes

    def is_enabled_on(self, node: str) -> bool:
        return self.is_defined_for(node) and not self.is_disabled

    def migrates_raw_volume_to(self, target: Storage) -> bool:
        return storage_types.migrates(storage_types.RAW, self.settings, target.settings)


@dataclass(frozen=True)
class NodeStorage:
    """A storage as one node sees it. Sizes are in bytes, and 0 if they are unknown.

    C(/cluster/resources) calls an inactive storage C(unknown), but also a new one until pvestatd has seen it (PVE/API2Tools.pm).
    """

    node: str
    name: str
    type: str = ""
    content: tuple[str, ...] = ()
    is_shared: bool = False
    is_active: bool = True
    is_in_doubt: bool = False
    total: int = 0
    free: int = 0

    @classmethod
    def from_resource(cls, row: Mapping[str, object]) -> NodeStorage:
        """Read a row of C(/cluster/resources)."""
        return cls(
            get_text(row, "node"),
            get_text(row, "storage"),
            get_text(row, "plugintype"),
            tuple(split_list(get_text(row, "content"))),
            is_shared=bool(get_switch(row, "shared")),
            is_active=row.get("status") == "available",
            is_in_doubt=row.get("status") == "unknown",
        )

    @classmethod
    def from_status(cls, node: str, row: Mapping[str, object]) -> NodeStorage:
        """Read a row of C(/nodes/NODE/storage)."""
        return cls(
            node,
            get_text(row, "storage"),
            get_text(row, "type"),
            tuple(split_list(get_text(row, "content"))),
            is_shared=bool(get_switch(row, "shared")),
            is_active=bool(get_switch(row, "active")),
            total=get_number(row, "total") or 0,
            free=get_number(row, "avail") or 0,
        )

    def takes(self, kind: GuestKind) -> bool:
        return content_types.takes(list(self.content), kind.content)


class FreeSpace:
    """Counts down what one run takes. A shared storage has the same space on all nodes."""

    def __init__(self) -> None:
        self._taken: Counter[tuple[str, str]] = Counter()

    def count_free_bytes(self, storage: NodeStorage) -> int:
        return max(0, storage.free - self._taken[_identify(storage)])

    def take(self, storage: NodeStorage, size: int) -> None:
        self._taken[_identify(storage)] += size

    def release(self, storage: NodeStorage, size: int) -> None:
        self._taken[_identify(storage)] -= size


def _identify(storage: NodeStorage) -> tuple[str, str]:
    if storage.is_shared:
        return storage.name, ""
    return storage.name, storage.node


@dataclass(frozen=True)
class StoredVolume:
    """A volume as its storage describes it. Sizes are in bytes, and 0 if they are unknown. C(details): its whole row."""

    id: str
    vmid: str = ""
    size: int = 0
    used: int = 0
    path: str = ""
    content: str = ""
    details: Mapping[str, object] = field(default_factory=dict, compare=False)

    @classmethod
    def from_row(cls, row: Mapping[str, object]) -> StoredVolume:
        size, used = get_number(row, "size") or 0, get_number(row, "used") or 0
        volume, vmid = get_text(row, "volid"), get_text(row, "vmid")
        return cls(volume, vmid, size, used, get_text(row, "path"), get_text(row, "content"), row)
