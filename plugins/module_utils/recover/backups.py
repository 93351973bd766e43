# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The backup that a guest can go back to, and what speaks against it being the latest."""

from __future__ import annotations

import time
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field

from ..backups.catalog import Backup, Catalog
from ..backups.saved import Saved
from ..core import units
from ..core.findings import Invalid
from . import slots


@dataclass
class Choice:
    """C(doubts): signs of a later backup, each with the time from which another copy makes it irrelevant."""

    backup: Backup | None = None
    match: slots.Match = field(default_factory=slots.Match)
    doubts: list[tuple[float, str]] = field(default_factory=list)

    def list_doubts(self, oldest: float) -> list[str]:
        """C(oldest): the time of the oldest copy that the guest would go on with."""
        return [text for moment, text in self.doubts if oldest < moment]


def choose(catalog: Catalog, vmid: int, own: Saved, lost: Collection[str]) -> Choice:
    backup = catalog.recent(vmid, own, 0) or _find_renamed(catalog, vmid, own)
    choice = Choice(backup, slots.match(own, catalog.saved(backup)) if backup else slots.Match())
    for later in [one for one in catalog.of(vmid) if not backup or one.time > backup.time][:1]:
        choice.doubts.append((later.time, f"The {later} is damaged, unreadable or of another guest"))
    unlisted = [problem[0].upper() + problem[1:] for problem in catalog.problems]
    unlisted += [f"{node} is offline with the backups on {name}" for node, name in catalog.offline if node not in lost]
    choice.doubts += [(time.time() - units.DAY, text) for text in unlisted]
    choice.doubts += _list_closed_storages(catalog, lost)
    return choice


def _list_closed_storages(catalog: Catalog, lost: Collection[str]) -> Iterator[tuple[float, str]]:
    """Yield the doubts about storages whose backups have survived, but that no node may list."""
    yesterday = time.time() - units.DAY
    for name, storage in sorted(catalog.view.storages.by_name.items()):
        if "backup" not in storage.content:
            continue
        is_stranded = bool(storage.nodes) and not catalog.nodes(name) and set(storage.nodes) <= set(lost)
        if storage.is_shared and is_stranded:
            yield yesterday, f"The storage {name} may have a backup, but none of its nodes is online. Add another one"
        # many clusters disable the storage local, which takes backups by default
        elif storage.is_disabled and not is_stranded and name != "local":
            yield yesterday, f"The storage {name} may have a backup, but is disabled. Enable it"


def _find_renamed(catalog: Catalog, vmid: int, own: Saved) -> Backup | None:
    """Return the latest backup if it has the guest's UUID or MAC address."""
    for backup in catalog.of(vmid)[:1]:
        try:
            if backup.type == own.type and not backup.damaged and catalog.saved(backup).shares_marks(own):
                return backup
        except Invalid:
            break
    return None
