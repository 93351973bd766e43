# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The format of a VM's new volumes: qcow2 wherever a storage has it, as in the web interface (form/DiskStorageSelector.js).

Left to itself, the API makes raw files, or keeps the format of an import. One such volume costs a VM its snapshots.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from typing import Any

from ...api.connection import Api
from ...core.changes import Change
from .. import storage_types, versions
from .fields import Part
from .hardware import media
from .rewriting import replaces
from .slots import Entry

# Version of pve-manager from which a TPM state may be other than raw
_TPM_SINCE = (9, 0, 13)


def preferred(storage: Mapping[str, Any]) -> str | None:
    """Return the format for a row of C(/storage), or None if it leaves no choice. Its own C(format) comes first."""
    able = storage_types.abilities(storage)
    has_choice = storage_types.QCOW2 in able.snapshots if able else storage_types.has_volume_chains(storage)
    if not has_choice:
        return None
    if storage.get("format") in ("raw", "vmdk"):
        return str(storage["format"])
    return "qcow2"


class Formats:
    """Fills in the formats of new volumes on one node."""

    def __init__(self, api: Api, node: str) -> None:
        self._api = api
        self._node = node

    @cached_property
    def _storages(self) -> dict[str, Mapping[str, Any]]:
        return {row["storage"]: row for row in self._api.get("/storage")}

    def of_volume(self, slot: str, entry: Entry) -> Entry:
        if entry.get("format") or not entry.get("storage") or media(entry) != "disk":
            return entry
        chosen = preferred(self._storages.get(entry["storage"], {}))
        if chosen is None:
            return entry
        if slot == "tpmstate0" and versions.of_node(self._api, self._node) < _TPM_SINCE:
            return entry
        return {**entry, "format": chosen}

    def of_change(self, change: Change, parts: Sequence[Part]) -> Change:
        """Return the change with a format for each volume that it adds."""
        present = change.present.values if change.present else {}
        to_set = dict(change.to_set)
        for part in parts:
            if not part.volume or not to_set.get(part.option):
                continue
            now = part.by_slot(present.get(part.option))
            entries = dict(part.by_slot(to_set[part.option]))
            for slot, entry in entries.items():
                if slot not in now or replaces(part, entry, now[slot]):
                    entries[slot] = self.of_volume(slot, entry)
            to_set[part.option] = entries[part.slot] if part.single else entries
        return replace(change, to_set=to_set)
