# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The storages that a backup is restored to, and whether they have room for it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ..backups.catalog import Backup, Catalog
from ..backups.saved import Saved, Volume
from ..core.findings import Finding, Invalid, missing
from ..guest_config import storage_types
from ..guest_config.guest import KINDS
from ..guest_config.volume_id import VolumeId

OTHERS = "*"


def _is_unlimited(volume: Volume) -> bool:
    name = VolumeId.parse(volume.source)
    return name is not None and name.format == storage_types.SUBVOL and not volume.size


@dataclass(frozen=True)
class Layout:
    """Proxmox restores all volumes to one C(storage), or those of a VM to where they were (None). Then C(moves) follow, by slot.

    C(placed): the storage of each slot right after the restore.
    """

    storage: str | None
    placed: Mapping[str, str]
    moves: Mapping[str, str]

    @classmethod
    def of(cls, saved: Saved, mapping: Mapping[str, str]) -> Layout:
        volumes = saved.allocated
        if saved.type == "lxc" and not any(one.slot == "rootfs" for one in volumes):
            raise Invalid("its root file system was no volume of a storage", "Restore it with 'pct restore --rootfs'")
        wanted = {one.slot: mapping.get(one.storage, mapping.get(OTHERS, one.storage)) for one in volumes}
        if saved.type == "qemu" and all(wanted[one.slot] == one.storage for one in volumes):
            return cls(None, wanted, {})
        # few storages take an unlimited volume, even for a while
        first = wanted[max(volumes, key=lambda one: (_is_unlimited(one), one.size)).slot]
        return cls(first, dict.fromkeys(wanted, first), {slot: one for slot, one in wanted.items() if one != first})

    @property
    def storages(self) -> list[str]:
        return sorted({*self.placed.values(), *self.moves.values()})


class Space:
    """What a restore needs of the storages. C(checked): whether room matters."""

    def __init__(self, catalog: Catalog, *, checked: bool = True) -> None:
        self.catalog, self.view, self.checked = catalog, catalog.view, checked

    def findings(self, node: str, backup: Backup, saved: Saved, layout: Layout) -> Iterator[Finding]:
        """Yield why a node cannot restore the backup, whatever room it has."""
        if node not in self.catalog.nodes(backup.storage) or not (backup.shared or node == backup.node):
            yield Finding("", f"{node} cannot read the {backup}")
        if saved.type == "lxc":
            yield from self._unfit_for_container(saved, layout)
        kind, enabled = KINDS[saved.type], self.view.storages.read_for_guests_on(node)
        if not enabled.keys() >= set(layout.storages):
            enabled = self.view.storages.read_on(node)
        for storage in layout.storages:
            status = enabled.get(storage)
            if status is None:
                hint = f"Create it, or map it to another one, such as {{{storage}: local-lvm}}"
                yield Finding("", f"{missing('storage', storage, enabled)} on {node}", hint)
            elif not status.takes(kind):
                problem = f"the storage {storage} does not take the content {kind.content}"
                yield Finding("", problem, "Map it to another one")
            elif not status.is_active:
                yield Finding("", f"the storage {storage} is not active on {node}")

    def _unfit_for_container(self, saved: Saved, layout: Layout) -> Iterator[Finding]:
        for volume in saved.allocated:
            first = layout.placed[volume.slot]
            able = self.view.storages.get(first).abilities
            if saved.on("template") and able and not able.base_volumes:
                yield Finding("", f"the storage {first} cannot hold {volume} of a template", "Map it to another one")
            for storage in sorted({first, layout.moves.get(volume.slot, first)}):
                if _is_unlimited(volume) and self.view.storages.get(storage).needs_size:
                    problem = f"{volume} has no size limit, which the storage {storage} requires"
                    yield Finding("", problem, "Map it to a ZFS storage or a directory")

    def measure(self, backup: Backup, saved: Saved, layout: Layout) -> dict[str, tuple[int, int]]:
        """Return C(space) of its C(Needs)."""
        return {storage: self._need(storage, backup, saved, layout) for storage in layout.storages if self.checked}

    def _need(self, storage: str, backup: Backup, saved: Saved, layout: Layout) -> tuple[int, int]:
        """At least and at most. A backup server lists the files of a container, but the whole disks of a VM."""
        slots = {slot for one in (layout.placed, layout.moves) for slot, target in one.items() if target == storage}
        full = sum(one.size for one in saved.allocated if one.slot in slots)
        able = self.view.storages.get(storage).abilities
        if able and able.reserves_for(saved.type):
            return full, full
        whole, on_server = slots == set(layout.placed), self.view.storages.get(backup.storage).type == "pbs"
        if whole and on_server and saved.type == "lxc":
            return backup.size, backup.size
        least = backup.size if whole and not on_server else 0
        return max(least, 1), max(least, full, 1)
