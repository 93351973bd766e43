# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Completes the keys of a volume: a new one gets a size, and an existing one only grows."""

from __future__ import annotations

from ...core.findings import Invalid
from ...core.parsers import MIB
from ...guest_config.devices import Disk
from ...guest_config.guest import CONTAINER, VM, GuestKind
from ...guest_config.storage_types import UNITS, rounded_up
from ...guest_config.values import get_text
from ...view.cluster import ClusterView
from ..options.definition import GuestDefinition, Keys
from ..slots import is_rounded, number_of_bytes, read_size


def complete_new_volume(definition: GuestDefinition, slot: str, keys: Keys) -> None:
    """Raises C(Invalid)."""
    disk = Disk.from_keys(slot, keys)
    if not (disk.is_cd_drive or disk.source):
        if not disk.storage:
            raise Invalid("required for a new volume", path=f"{disk.option}.storage")
        if not (disk.is_firmware_state or disk.media or disk.import_from):
            keys.setdefault("size", definition.new_size)
        if definition.kind is CONTAINER and slot != "rootfs":
            # as in Proxmox's own dialog. Its API leaves a mount point out of backups unless told otherwise
            keys.setdefault("backup", True)
    if definition.kind is CONTAINER:
        _round_to_mebibytes(keys)


def complete_existing_volume(kind: GuestKind, slot: str, keys: Keys, existing: Keys, view: ClusterView | None) -> None:
    """Raises C(Invalid)."""
    old = Disk.from_keys(slot, existing)
    if kind is VM:
        keys.pop("import_from", None)
        keys.pop("format", None)
        if old.format:
            keys["format"] = old.format
    if old.is_firmware_state:
        # it depends on the storage, and changes with a restore
        keys.pop("size", None)
    if old.size:
        # null is the size that it has
        size = str(keys.setdefault("size", old.size))
        if is_rounded(old.size, size) or (view and _has_room(kind, old, size, view)):
            keys["size"] = old.size
        elif number_of_bytes(size) < number_of_bytes(old.size):
            raise Invalid(
                f"cannot shrink from {old.size} to {size}", f"Set it to {old.size} or more", f"{old.option}.size"
            )
    if kind is CONTAINER and get_text(keys, "size") != old.size:
        _round_to_mebibytes(keys)


def _has_room(kind: GuestKind, old: Disk, size: str, view: ClusterView) -> bool:
    """Return whether the storage has already rounded a volume up to a larger size, which its configuration does not show."""
    noted, wanted = number_of_bytes(old.size), number_of_bytes(size)
    if not noted < wanted <= rounded_up(noted, max(UNITS)):
        return False
    abilities = view.storages.get_settled(old.storage).abilities
    return abilities is not None and wanted <= abilities.allocated(noted, kind.type)


def _round_to_mebibytes(keys: Keys) -> None:
    """A creation and a restore round down to whole MiB (create_disks in PVE/LXC.pm)."""
    if size := get_text(keys, "size"):
        keys["size"] = read_size(f"{rounded_up(number_of_bytes(size), MIB) // MIB}M")
