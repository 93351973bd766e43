# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The changes of a guest that its storages would refuse (PVE/API2/Qemu.pm, PVE/API2/LXC.pm, PVE/LXC.pm)."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

from ...api.connection import Api
from ...core.changes import Change
from ...core.findings import Finding, listed
from ...core.resource import Item
from .. import linked_clones, storage_types
from ..content_types import of_guests, takes
from ..replication import runs
from ..volume_ids import VolumeId
from .defined_storages import DefinedStorages
from .fields import Part
from .hardware import media
from .rewriting import replaces
from .slots import Entry, given, is_unlimited


@dataclass(frozen=True)
class Disk:
    """A disk or mount point as the change leaves it. C(old) is empty for a new one."""

    place: str
    entry: Entry
    old: Entry
    volume: VolumeId | None

    @property
    def storage(self) -> str:
        return str(self.entry.get("storage", ""))

    @property
    def changed_keys(self) -> set[str]:
        return {key for key in (*self.entry, *self.old) if self.entry.get(key) != self.old.get(key)}


class VolumeChecks:
    """For the guests of one kind, V(qemu) or V(lxc)."""

    def __init__(self, api: Api, kind: str, parts: Sequence[Part]) -> None:
        self._api = api
        self._kind = kind
        self._parts = [part for part in parts if part.volume]
        self._storages = DefinedStorages(api)

    def findings(self, change: Change) -> Iterator[Finding]:
        """Judge an update, or the creation of a guest that is not a copy."""
        before = change.present.values if change.present else {}
        return self.between(change, before, {**before, **change.to_set, **dict.fromkeys(change.to_unset)})

    def between(self, change: Change, before: Item, after: Item) -> Iterator[Finding]:
        """C(before): the existing guest, or what a new one inherits from its source."""
        disks = list(self._disks(before, after, change.present.raw["texts"] if change.present else {}))
        for disk in disks:
            yield from (one.inside(disk.place).inside(change.where) for one in self._of_disk(change, disk))
        if after.get("template") and not before.get("template"):
            yield from self._of_template(change, disks)

    def _disks(self, before: Item, after: Item, texts: Mapping[str, str]) -> Iterator[Disk]:
        for part in self._parts:
            now = given(part.by_slot(before.get(part.option)))
            for slot, entry in given(part.by_slot(after.get(part.option))).items():
                if media(entry) != "disk":
                    continue
                if slot in now and not replaces(part, entry, now[slot]):
                    yield Disk(part.place(slot), entry, now[slot], VolumeId.in_setting(texts.get(slot, "")))
                else:
                    yield Disk(part.place(slot), entry, {}, None)

    def _of_disk(self, change: Change, disk: Disk) -> Iterator[Finding]:
        if not disk.old:
            yield from self._of_new(disk)
        elif "storage" in disk.changed_keys:
            yield from self._of_move(disk)
        if disk.old and "size" in disk.changed_keys:
            yield from self._of_growth(disk)
        # moving and growing are calls of their own, which do not look at replication
        is_written = not disk.old or disk.changed_keys - {"storage", "size"}
        if change.present and is_written:
            yield from self._of_replication(int(change.key), disk)

    def _of_new(self, disk: Disk) -> Iterator[Finding]:
        if self._lacks_size(disk.entry, disk.storage):
            yield Finding("size", f"{self._storages.title(disk.storage)} has no volumes without a size limit")
        form = disk.entry.get("format")
        # an import falls back to the format of the storage
        if not form or "import_from" in disk.entry or not disk.place.startswith("disks."):
            return
        able = self._storages.abilities(disk.storage)
        if able and able.checks_format and form not in able.formats:
            yield Finding("format", f"{self._storages.title(disk.storage)} cannot hold {form}", "Remove format")

    def _of_move(self, disk: Disk) -> Iterator[Finding]:
        row, content = self._storages.row(disk.storage), of_guests(self._kind)
        if row and not takes(row.get("content"), content):
            yield Finding("storage", f"{disk.storage} does not have the content type {content}")
        if self._lacks_size(disk.old, disk.storage):
            problem = f"a volume without a size limit cannot move to {self._storages.title(disk.storage)}"
            hint = "Set its size first, in a run without move_volumes"
            yield Finding(
                "storage", problem, hint if self._can_grow(disk, disk.old["storage"]) else "Choose a ZFS storage"
            )

    def _lacks_size(self, entry: Entry, storage: str) -> bool:
        return self._kind == "lxc" and is_unlimited(entry) and storage_types.needs_size(self._storages.row(storage))

    def _of_growth(self, disk: Disk) -> Iterator[Finding]:
        if not self._can_grow(disk, disk.storage):
            yield Finding("size", f"{self._storages.title(disk.storage)} cannot resize this kind of volume")

    def _can_grow(self, disk: Disk, storage: str) -> bool:
        able = self._storages.abilities(storage)
        if self._kind == "lxc":
            form = storage_types.SUBVOL if is_unlimited(disk.old) else storage_types.RAW
        elif disk.volume:
            form = disk.volume.format
        else:
            form = disk.old.get("format", storage_types.RAW)
        return able is None or form not in able.fixed_size

    @cached_property
    def _replicated(self) -> set[int]:
        return {int(row["guest"]) for row in self._api.get(runs.PATH)}

    def _of_replication(self, vmid: int, disk: Disk) -> Iterator[Finding]:
        if not disk.entry.get("replicate", True) or vmid not in self._replicated:
            return
        source = str(disk.entry.get("source", ""))
        storage = disk.storage or source.partition(":")[0]
        if source.startswith("/"):
            problem = f"the guest has a replication job, which cannot copy {source}"
            yield Finding("", problem, "Set replicate: false for it")
        elif storage_types.breaks_replication(self._storages.row(storage)):
            problem = f"the guest has a replication job, which cannot copy a volume on {self._storages.title(storage)}"
            hint = "Choose a ZFS storage"
            if disk.place not in ("efidisk", "tpmstate"):
                hint += ", or set replicate: false for it"
            yield Finding("", problem, hint)

    def _of_template(self, change: Change, disks: Sequence[Disk]) -> Iterator[Finding]:
        if change.present:
            rows = self._api.get(f"/nodes/{change.present.raw['location']}/{self._kind}/{change.key}/snapshot")
            if names := sorted(row["name"] for row in rows if row["name"] != "current"):
                problem = f"the guest has snapshots ({listed(names)})"
                yield change.finding("template", problem, "Remove them first")
        if self._kind != "lxc":
            return
        for disk in disks:
            able = self._storages.abilities(disk.storage)
            if str(disk.entry.get("source")).startswith("/"):
                problem = f"{disk.place} is a path of the node, which a template cannot have"
                yield change.finding("template", problem, "Set it on the clones instead")
            elif able and not able.base_volumes:
                problem = f"{disk.place} is on {self._storages.title(disk.storage)}, which has no container templates"
                yield change.finding("template", problem, "Choose another storage, or clone the stopped container")


def of_removal(api: Api, change: Change, removed: Collection[str]) -> Iterator[Finding]:
    """C(removed): the VMIDs that the same run removes."""
    if change.present is None:
        return
    row = change.present.raw
    clones = linked_clones.of_template(api, row["location"], row["texts"].values())
    if staying := [vmid for vmid in clones if vmid not in removed]:
        problem = f"template {change.key} cannot be removed, because linked clones use its volumes: {listed(staying)}"
        yield change.finding("", problem, "Remove them too, or replace them with full clones")
