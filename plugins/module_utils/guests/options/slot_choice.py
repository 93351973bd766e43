# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which device of an existing guest is meant by "its disk", "its CD drive" or "its network interface" (C(adapt))."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable

from ...core.findings import Invalid
from ...guest_config.devices import Disk
from ...guest_config.options import GuestOptions

# Buses from which every firmware and installer reads without a driver
_DRIVE_SLOTS = ("ide0", "ide1", "ide2", "ide3", "sata0", "sata1", "sata2", "sata3", "sata4", "sata5")


def find_free_drive(preferred: str, taken: Collection[str]) -> str:
    """Raises C(Invalid) if there is none."""
    for slot in (preferred, *_DRIVE_SLOTS):
        if slot not in taken:
            return slot
    raise Invalid("no IDE or SATA slot is free for another drive", path="disks")


def find_actual_slots(wanted: GuestOptions, existing: GuestOptions) -> dict[str, str]:
    """Return the slots of the guest, by the given slots that C(adapt) names."""
    actual = _match_drives(wanted, existing)
    for slot in wanted.adapt:
        if not slot.startswith("net") or slot in existing.nics:
            continue
        candidates = _sort_by_number(set(existing.nics).difference(actual.values()))
        if candidates and not _is_another_interface(wanted, candidates[0]):
            actual[slot] = candidates[0]
            actual[slot.replace("net", "ipconfig")] = candidates[0].replace("net", "ipconfig")
    return actual


def _is_another_interface(wanted: GuestOptions, slot: str) -> bool:
    """Return whether the item removes or connects an interface by its own slot."""
    if slot in wanted.nics:
        return not {"bridge", "ip", "ip6"}.isdisjoint(wanted.nics[slot].keys)
    return slot in wanted.removed_slots


def _match_drives(wanted: GuestOptions, existing: GuestOptions) -> dict[str, str]:
    loose = [drive for drive in wanted.drives.values() if drive.slot in wanted.adapt]
    fixed = wanted.listed_slots.difference(drive.slot for drive in loose)
    inserted = {}
    for drive in existing.drives.values():
        if drive.file and drive.slot not in fixed:
            inserted[drive.file] = drive.slot
    actual = {}
    for drive in loose:
        if drive.file in inserted:
            actual[drive.slot] = inserted[drive.file]
    for drive in loose:
        if drive.slot in actual:
            continue
        taken = fixed.union(actual.values())
        excluded = taken
        if drive.holds_data:
            # the boot disk stays the boot disk when the item lists its slot, too
            excluded = fixed.difference(wanted.drives).union(actual.values())
        same_sort = _find_drive_like(drive, existing, excluded)
        actual[drive.slot] = same_sort or find_free_drive(drive.slot, taken.union(existing.drives))
    return actual


def _find_drive_like(drive: Disk, existing: GuestOptions, excluded: Collection[str]) -> str | None:
    drives = existing.drives
    for slot in (drive.slot, *existing.boot, *_sort_by_number(drives)):
        if slot in drives and slot not in excluded and (drives[slot].media or "disk") == (drive.media or "disk"):
            return slot
    return None


def _sort_by_number(slots: Iterable[str]) -> list[str]:
    return sorted(slots, key=lambda slot: (int(re.sub(r"\D", "", slot)), slot))
