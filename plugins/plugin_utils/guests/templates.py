# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Templates with packages are guests first. They are converted, and their clones created, after the installation."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

Item = dict[str, Any]


class Templates:
    """C(items): those of all guests, by module. C(golden): the VMIDs of the templates with packages."""

    def __init__(self, items: Mapping[str, Sequence[Item]], golden: Collection[int]) -> None:
        self._items = items
        self.golden = set(golden)
        self._sources = {_vmid(one): one.get("clone") for some in items.values() for one in some}

    def first(self) -> dict[str, list[Item]]:
        """What does not wait for an installation."""
        return {
            kind: [self._unless_ready(one, ()) for one in items if not self._waits_for(one)]
            for kind, items in self._items.items()
        }

    def late(self, ready: Collection[int]) -> dict[str, list[Item]]:
        """What follows when the templates in C(ready) have their packages."""
        return {
            kind: [self._unless_ready(one, ready) for one in items if self._follows(one, ready)]
            for kind, items in self._items.items()
        }

    def _follows(self, item: Item, ready: Collection[int]) -> bool:
        needed = self._waits_for(item) or self.golden & {_vmid(item)}
        return bool(needed) and needed.issubset(ready)

    def _waits_for(self, item: Item) -> set[int]:
        """The templates with packages that a guest descends from."""
        found: set[int] = set()
        source = item.get("clone")
        while source is not None and source not in found:
            found.add(source)
            source = self._sources.get(source)
        return found & self.golden

    def _unless_ready(self, item: Item, ready: Collection[int]) -> Item:
        if _vmid(item) not in self.golden or _vmid(item) in ready:
            return item
        return {**{name: value for name, value in item.items() if name != "template"}, "running": True}


def _vmid(item: Item) -> int:
    return int(item["vmid"])
