# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The backup that a guest can go back to, and what speaks against it being the latest."""

from __future__ import annotations

import time
from collections.abc import Collection
from dataclasses import dataclass, field

from ..core import units
from ..core.findings import Invalid
from ..resources.backups.catalog import Backup, Catalog
from ..resources.backups.saved import Saved
from .copies import list_data_disks


@dataclass
class Choice:
    """C(slots): for each slot of the guest, that of its data in the backup.

    C(doubts): signs of a later backup, each with the time from which another copy makes it irrelevant.
    """

    backup: Backup | None = None
    slots: dict[str, str] = field(default_factory=dict)
    doubts: list[tuple[float, str]] = field(default_factory=list)

    def list_doubts(self, oldest: float) -> list[str]:
        """C(oldest): the time of the oldest copy that the guest would go on with."""
        return [text for moment, text in self.doubts if oldest < moment]


def choose(catalog: Catalog, vmid: int, own: Saved, lost: Collection[str]) -> Choice:
    backup = catalog.recent(vmid, own, 0) or _find_renamed(catalog, vmid, own)
    choice = Choice(backup, _match_slots(own, catalog.saved(backup)) if backup else {})
    for later in [one for one in catalog.of(vmid) if not backup or one.time > backup.time][:1]:
        choice.doubts.append((later.time, f"The {later} is damaged, unreadable or of another guest"))
    unlisted = [problem[0].upper() + problem[1:] for problem in catalog.problems]
    unlisted += [f"{node} is offline with the backups on {name}" for node, name in catalog.offline if node not in lost]
    choice.doubts += [(time.time() - units.DAY, text) for text in unlisted]
    return choice


def _find_renamed(catalog: Catalog, vmid: int, own: Saved) -> Backup | None:
    """Return the latest backup if it has the guest's UUID or MAC address."""
    for backup in catalog.of(vmid)[:1]:
        try:
            if backup.type == own.type and not backup.damaged and catalog.saved(backup).shares_marks(own):
                return backup
        except Invalid:
            break
    return None


def _match_slots(own: Saved, saved: Saved) -> dict[str, str]:
    """A disk may have changed its slot since the backup, or its storage and with it its name."""
    held = {volume.source: volume.slot for volume in saved.volumes if volume.held}
    disks = list_data_disks(own.config)
    slots = {slot: held[disk.volume] for slot, disk in disks.items() if disk.volume in held}
    unclaimed = set(held.values()) - set(slots.values())
    return {slot: slot for slot in disks if slot in unclaimed} | slots
