# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the data of each disk in a backup.

A disk may have changed its slot since the backup. But its name may have changed, too: a restore and a live migration number the
new volumes in the order of their slots (restore_allocate_devices and vm_migrate_alloc_nbd_disks in PVE/QemuServer.pm).
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from ..backups.saved import Saved, Volume
from ..guest_config.devices import Disk
from .copies import list_data_disks


@dataclass(frozen=True)
class Match:
    """C(slots): for each slot of the guest, that of its data in the backup. C(unclear): those that may be wrong."""

    slots: dict[str, str] = field(default_factory=dict)
    unclear: list[str] = field(default_factory=list)


def match(own: Saved, saved: Saved) -> Match:
    """If slots and names disagree, the sizes and mount paths decide. If they do not, the slots count."""
    disks = list_data_disks(own.config)
    current = {volume.slot: volume for volume in own.volumes if volume.slot in disks}
    held = {volume.slot: volume for volume in saved.volumes if volume.held}
    moves = _list_moves_by_name(current, held)
    by_slot = {slot: slot for slot in current if slot in held}
    for slot, old_slot in moves.items():
        if slot not in held and old_slot not in current and current[slot].size >= held[old_slot].size:
            by_slot[slot] = old_slot
    by_name = {slot: old_slot for slot, old_slot in by_slot.items() if old_slot not in moves.values()} | moves
    disputed = sorted(slot for slot in current if by_slot.get(slot) != by_name.get(slot))
    rank_by_slot = _rank([(current[slot], held[by_slot[slot]]) for slot in disputed if slot in by_slot])
    rank_by_name = _rank([(current[slot], held[by_name[slot]]) for slot in disputed if slot in by_name])
    if rank_by_name > rank_by_slot:
        return Match(by_name)
    if rank_by_name < rank_by_slot:
        return Match(by_slot)
    return Match(by_slot, disputed)


def _rank(pairs: list[tuple[Volume, Volume]]) -> tuple[bool, int]:
    """Return whether no disk has shrunk since the backup, and the number of disks if all of them look as they did."""
    if any(now.size < then.size for now, then in pairs):
        return False, 0
    if any((now.size, now.path) != (then.size, then.path) for now, then in pairs):
        return True, 0
    return True, len(pairs)


def _list_moves_by_name(current: Mapping[str, Volume], held: Mapping[str, Volume]) -> dict[str, str]:
    """Firmware state never changes places with a disk."""
    old_slots = {volume.source: slot for slot, volume in held.items()}
    moves = {}
    for slot, volume in current.items():
        old_slot = old_slots.get(volume.source, slot)
        if old_slot != slot and not (Disk(slot).is_firmware_state or Disk(old_slot).is_firmware_state):
            moves[slot] = old_slot
    return moves
