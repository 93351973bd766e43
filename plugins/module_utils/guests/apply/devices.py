# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The calls that change the devices of a guest. One key changes without a loss of the others."""

from __future__ import annotations

from dataclasses import dataclass, field

from ...definitions.changes import Change
from ...guest_config.devices import Disk
from ...guest_config.guest import GuestKind
from ..fields import Part
from ..options.definition import GuestDefinition, Keys, Values
from ..options.device_text import append_unknown_keys, format_device
from ..reading.settings import GuestState
from .session import get_present, get_state


@dataclass(frozen=True)
class DeviceChanges:
    """C(texts) to write and new C(sizes) are by slot."""

    texts: dict[str, str] = field(default_factory=dict)
    sizes: dict[str, str] = field(default_factory=dict)
    removed_slots: list[str] = field(default_factory=list)


def format_new_devices(definition: GuestDefinition, values: Values) -> dict[str, str]:
    return {slot: format_device(definition.kind, part, keys) for part, slot, keys in definition.list_devices(values)}


def compare_devices(definition: GuestDefinition, change: Change) -> DeviceChanges:
    changes, state = DeviceChanges(), get_state(change)
    before = get_present(change).values
    for part in definition.parts:
        if part.option not in (*change.to_set, *change.to_unset):
            continue
        existing, wanted = part.by_slot(before.get(part.option)), part.by_slot(change.to_set.get(part.option))
        for slot in existing:
            if slot not in wanted:
                changes.removed_slots.append(slot)
        for slot, keys in wanted.items():
            old_keys = existing.get(slot)
            if part.volume and old_keys:
                _compare_volume(definition.kind, part, Disk.from_keys(slot, keys), old_keys, state, changes)
            elif keys != old_keys:
                text = format_device(definition.kind, part, keys)
                changes.texts[slot] = append_unknown_keys(text, state.unknown_keys.get(slot, ()))
    return changes


def _compare_volume(
    kind: GuestKind, part: Part, disk: Disk, old_keys: Keys, state: GuestState, changes: DeviceChanges
) -> None:
    slot, keys, old = disk.slot, dict(disk.keys), Disk.from_keys(disk.slot, old_keys)
    if disk.replaces(old):
        changes.texts[slot] = format_device(kind, part, keys)
        return
    if old.storage and disk.size != old.size:
        changes.sizes[slot] = disk.size
        old_keys = {**old_keys, "size": disk.size}
    if keys == old_keys:
        return
    stored, kept = state.devices.disks[slot], list(state.unknown_keys.get(slot, ()))
    if slot not in changes.sizes and (disk.source, disk.file) == (old.source, old.file):
        keys.pop("size", None)
        if stored.size:
            # the size as Proxmox has noted it, to the byte
            kept.insert(0, f"size={stored.size}")
    changes.texts[slot] = append_unknown_keys(format_device(kind, part, keys, stored.volume), kept)
