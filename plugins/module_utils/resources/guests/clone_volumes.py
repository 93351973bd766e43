# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""On which storage, and in which format, each volume of a clone ends up. The call that clones takes only one of each."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...core.kinds import split_list
from ..content_types import takes
from . import formats
from .clone_routes import Route
from .fields import Part
from .slots import Entry, given


class CloneVolumes:
    def __init__(self, route: Route, parts: Sequence[Part]) -> None:
        self._route = route
        # by slot, the keys that are meant for the copied volume, and not only for an added one
        self._stated: dict[str, Entry] = {}
        initial = route.wanted.get("create_only") or ()
        for part in parts:
            for slot, entry in given(part.by_slot(route.wanted.get(part.option))).items():
                self._stated[slot] = {key: entry[key] for key in entry if f"{part.place(slot)}.{key}" not in initial}

    def storage(self, slot: str) -> str:
        own = self._stated.get(slot, {}).get("storage")
        if own and self._route.full and self._takes_volumes(own):
            return str(own)
        return self._common_storage(slot)

    @property
    def scattered(self) -> bool:
        """Whether some volumes have to move after the call that clones."""
        return any(self.storage(slot) != self._common_storage(slot) for slot in self._route.original.volumes)

    def moved_format(self, slot: str) -> str | None:
        wanted = {**self._route.wanted, "storage": self.storage(slot)}
        if "format" in self._stated.get(slot, {}):
            wanted["disks"] = {slot: self._stated[slot]}
        return replace(self._route, wanted=wanted).moved_format(slot)

    def format(self, slot: str) -> str | None:
        """Return the format that a volume gets, or None for that of its original."""
        storage = self.storage(slot)
        if not formats.preferred(self._route.storages.get(storage, {})):
            return "raw"
        if not self._route.full:
            return "qcow2"
        if storage == (self._route.first_storage or self._route.original.volumes[slot]):
            return self._route.first_format
        return self.moved_format(slot)

    def _common_storage(self, slot: str) -> str:
        return self._route.storage or self._route.original.volumes[slot]

    def _takes_volumes(self, name: str) -> bool:
        """A storage that the same run has yet to define is not judged."""
        row, node = self._route.storages.get(name), self._route.target
        if row is None:
            return True
        if row.get("disable") or node not in split_list(row.get("nodes") or node):
            return False
        content = "rootdir" if self._route.kind == "lxc" else "images"
        return takes(row.get("content"), content) and not self._route.active.only_elsewhere(node, name)
