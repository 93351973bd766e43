# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One guest as a run leaves it. C(feasibility.py) checks that picture, and nothing else decides whether a guest fits its node.

The module that changes a guest draws its picture (guests/planning/picture.py). In check mode, the modules for replication and HA
find it in the forecast. Any other guest is drawn from its configuration.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ...core.parsers import read_bytes
from ...guest_config.config import Section
from ...guest_config.devices import Disk
from ...guest_config.guest import Guest
from ...guest_config.needs import Needs
from ...guest_config.volume_id import VolumeId
from .equipment import Equipment


@dataclass(frozen=True)
class Allocation:
    """A volume that a run puts on a storage. C(size) is in bytes, and 0 if it is unknown.

    C(original): the node and ID of the volume that it copies. C(is_growth): an existing volume grows by this size.
    """

    node: str
    storage: str
    size: int = 0
    original: tuple[str, str] | None = None
    is_growth: bool = False
    is_replicated: bool = False


@dataclass(frozen=True)
class PlannedJob:
    """A replication job. C(where): the place of a new one in findings."""

    id: str
    target: str
    is_enabled: bool = True
    where: str = ""

    @property
    def is_new(self) -> bool:
        return bool(self.where)


@dataclass(frozen=True)
class Picture:
    """C(guest) is on the node that has it before HA acts. C(where): its place in findings.

    stored           the settings that it has now, which a new guest lacks
    added            the option that names each bridge, storage, mapping and snippet that it gets
    leftovers        by slot, the volumes that stay with it, although its devices no longer show them
    ha_nodes         the other nodes to one of which HA migrates it
    is_complete      false if its settings, or those of the guest that it copies, cannot be read
    changes_devices  Proxmox still sees other disks or devices, or another power state
    """

    guest: Guest
    equipment: Equipment
    where: str = ""
    stored: Section | None = None
    ran: bool = False
    runs: bool = False
    restarts: bool = False
    added: Mapping[str, str] = field(default_factory=dict)
    allocations: Sequence[Allocation] = ()
    leftovers: Mapping[str, Disk] = field(default_factory=dict)
    jobs: Sequence[PlannedJob] = ()
    ha_nodes: Sequence[str] = ()
    is_created: bool = False
    is_complete: bool = True
    changes_devices: bool = False

    @classmethod
    def of_config(cls, guest: Guest, config: Section, *, runs: bool = False) -> Picture:
        return cls(guest, Equipment(config), stored=config, ran=runs, runs=runs, leftovers=config.unused_disks)

    def settle(self) -> Picture:
        """Return the guest as a later module finds it."""
        return replace(self, ran=self.runs, restarts=False, added={}, allocations=(), jobs=(), is_created=False)

    @property
    def starts(self) -> bool:
        return self.runs and not self.ran

    @property
    def disks(self) -> Mapping[str, Disk]:
        return self.equipment.guest.disks

    @property
    def needs(self) -> Needs:
        needs = self.equipment.list_needs(self.guest.vmid, self.guest.kind)
        storages = {*needs.storages, *(volume.storage for volume in self.equipment.list_volumes())}
        has_drive = any(disk.is_cloud_init for disk in self.disks.values()) or not self.is_complete
        snippets = needs.cloud_init_snippets if has_drive else ()
        return replace(needs, guest=self.guest, storages=storages, cloud_init_snippets=snippets)

    def find_stored_volume(self, slot: str) -> str:
        """Return the ID of the volume in a slot, if it exists already and stays on its storage."""
        old, disk = (self.stored.disks.get(slot) if self.stored else None), self.disks[slot]
        if old and old.holds_data and old.storage == disk.storage and not disk.replaces(old):
            return old.volume
        return ""

    def list_own_disks(self) -> Iterator[Disk]:
        """Yield the volumes and paths that hold its data."""
        for disk in (*self.disks.values(), *self.leftovers.values()):
            volume = VolumeId.parse(disk.volume)
            if disk.holds_data and (disk.is_path or disk.storage) and (not volume or volume.owner == self.guest.vmid):
                yield disk

    def copy_to(self, node: str, disks: Collection[Disk]) -> Iterator[Allocation]:
        for disk in disks:
            volume = disk.volume or self.find_stored_volume(disk.slot)
            yield Allocation(node, disk.storage, count_bytes(disk), (self.guest.node, volume) if volume else None)


def count_bytes(disk: Disk) -> int:
    return read_bytes(disk.size, unit=None) if disk.size else 0
