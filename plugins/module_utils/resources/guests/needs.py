# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What has to exist before a guest: its node, storages and files, and the source of a clone."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from typing import Any

from ...core.resource import Item, Reference, Resource
from ..cluster import Node
from ..mappings import HardwareMapping
from ..sdn.objects import Vnet
from ..storage import Storage
from .images import GuestImage
from .reading import ExistingGuests
from .slots import Entry, given
from .snippets import GuestSnippet


class GuestNeeds(ExistingGuests):
    """The part of a guest's definition by which its node and storages are chosen and checked."""

    def files(self, values: Item) -> Iterator[tuple[str, str]]:
        """What a new guest needs on its node: where it is named, and its volume ID."""
        yield from ()

    def volumes(self, item: Item) -> Iterator[tuple[str, Entry]]:
        """All volumes, and where they are listed."""
        for part in (one for one in self.parts if one.volume):
            for slot, entry in given(part.by_slot(item.get(part.option))).items():
                yield part.place(slot), entry

    def storages(self, item: Item) -> Iterator[tuple[str, str]]:
        """Those for its new volumes, and the options that name them."""
        if item.get("storage"):
            yield "storage", str(item["storage"])
        for place, entry in self.volumes(item):
            if entry.get("storage"):
                yield f"{place}.storage", str(entry["storage"])

    @classmethod
    def built_on(cls) -> set[type[Resource]]:
        """Without its VNet or hardware mapping, a guest does not start."""
        return {Node, Storage, GuestImage, GuestSnippet, Vnet, HardwareMapping}

    def references(self, item: Item) -> Iterator[Reference]:
        if item.get("node"):
            yield Reference("node", Node, str(item["node"]))
        yield from (Reference(place, Storage, storage) for place, storage in self.storages(item))

    def named_anew(self, change: Any) -> Item:
        """Without the volumes that stay as they are, whose storage may no longer exist."""
        item = super().named_anew(change)
        for part in (one for one in self.parts if change.present and one.option in item and not one.single):
            now = change.present.values.get(part.option, {})
            item[part.option] = {slot: one for slot, one in item[part.option].items() if one != now.get(slot)}
        if change.action == "create" and item.get("clone"):
            self._drop_initial_storages(item, change.goal.values.get("create_only") or ())
        return item

    def _drop_initial_storages(self, item: Item, create_only: Collection[str]) -> None:
        """A clone only needs such a storage for a volume that its source lacks, see storage_choice.of_added_volumes."""
        for part in self.parts:
            if not (part.volume and item.get(part.option)):
                continue
            entries = {}
            for slot, entry in given(part.by_slot(item[part.option])).items():
                entries[slot] = dict(entry)
                if f"{part.place(slot)}.storage" in create_only:
                    entries[slot].pop("storage", None)
            item[part.option] = entries.get(part.slot) if part.single else entries

    def depends(self, item: Item) -> set[str]:
        return {str(item["clone"])} if item.get("clone") else set()
