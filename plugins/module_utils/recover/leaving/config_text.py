# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Edits the configuration file of a guest whose node cannot do it. Lines that need no change stay as they are."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping

from ...core.errors import ProxmoxError, writing
from ...guest_config.config import GuestConfig, Section
from ...guest_config.guest import Guest
from ...machine.files import write
from ...machine.machine import Machine

# Those that the HA manager removes after a fencing (PVE/HA/Manager.pm), and two of a container's disk tasks
_STALE_LOCKS = (
    "backup",
    "clone",
    "disk",
    "fstrim",
    "migrate",
    "mounted",
    "rollback",
    "snapshot",
    "snapshot-delete",
    "suspending",
)
# What a hibernated VM needs to resume
HIBERNATION = ("lock", "vmstate", "runningcpu", "runningmachine", "running-nets-host-mtu")
_SECTION = re.compile(r"(?m)^(?=\[)")


def edit(text: str, changes: Mapping[str, str | None]) -> str:
    """Return the file with other current settings. None removes one."""
    current, *sections = _SECTION.split(text)
    left, lines = dict(changes), []
    for line in current.rstrip("\n").split("\n"):
        key = line.partition(":")[0]
        if key not in changes:
            lines.append(line)
        elif (value := left.pop(key, None)) is not None:
            lines.append(f"{key}: {value}")
    lines += [f"{key}: {value}" for key, value in left.items() if value is not None]
    return "\n".join(lines) + ("\n\n" if sections else "\n") + "".join(sections)


def without_stale_lock(text: str) -> str:
    if GuestConfig.from_file(text).current.settings.get("lock") in _STALE_LOCKS:
        return edit(text, {"lock": None})
    return text


def without_pending(text: str, keys: Collection[str]) -> str:
    """Return the file without these pending settings."""
    sections = []
    for section in _SECTION.split(text):
        lines = section.split("\n")
        if GuestConfig.from_file(section).pending.settings:
            lines = [line for line in lines if line.partition(":")[0] not in keys]
        sections.append("\n".join(lines))
    return "".join(sections)


def with_restored_volumes(text: str, restored: Section, kept: Collection[str], slots: Mapping[str, str]) -> str:
    """Return a guest's latest settings with the volumes of its restored backup, except in the slots that are C(kept).

    C(slots): where the backup has the data of each slot. The snapshots are lost with the old volumes.
    A restored volume without a slot becomes an unused one.
    """
    own = GuestConfig.from_file(text).current
    changes: dict[str, str | None] = dict.fromkeys([*HIBERNATION, "parent", *own.unused_disks])
    for slot, disk in own.disks.items():
        new = restored.disks.get(slots.get(slot, slot))
        if new and disk.holds_data and slot not in slots and slot in slots.values():
            new = None
        if disk.storage and slot not in kept:
            is_replaced = new and new.storage and new.holds_data == disk.holds_data
            if new and is_replaced:
                changes[slot] = _with_volume(own.settings[slot], disk.volume, new.volume, new.size)
            elif disk.holds_data:
                changes[slot] = None
    current = edit(_SECTION.split(text)[0], changes)
    used = {disk.volume for disk in GuestConfig.from_file(current).current.disks.values()}
    spare = [disk.volume for slot, disk in own.unused_disks.items() if slot in kept]
    spare += [disk.volume for disk in restored.disks_with_unused.values() if disk.volume and disk.holds_data]
    unused = [volume for volume in dict.fromkeys(spare) if volume not in used]
    return edit(current, {f"unused{number}": volume for number, volume in enumerate(unused)})


def _with_volume(setting: str, old: str, new: str, size: str) -> str:
    """The format follows from the new name."""
    words = [word for word in setting.replace(old, new, 1).split(",") if not word.startswith(("size=", "format="))]
    return ",".join([*words, *([f"size={size}"] if size else [])])


def rewrite_config(
    machine: Machine, guest: Guest, edits: Mapping[str, str | None], reverted: Collection[str] = ()
) -> bool:
    """For a guest whose node was lost. Its stale lock is removed, too. Return whether the file has changed.

    C(reverted): the pending settings to drop.
    """
    if (before := machine.read(guest.config_file)) is None:
        raise ProxmoxError(f"it has left {guest.node} meanwhile. Run again")
    text = without_pending(without_stale_lock(before), reverted)
    if edits:
        text = edit(text, edits)
    if text != before:
        write(machine.path(guest.config_file), text)
    return text != before


def move_config(machine: Machine, guest: Guest, node: str) -> None:
    """As the HA manager does it: the file's place says which node has the guest."""
    with writing(guest.config_file):
        machine.path(guest.config_file).rename(machine.path(guest.on(node).config_file))
