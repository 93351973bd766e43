# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares a mounted file system with what its item says about its creation."""

from __future__ import annotations

from collections.abc import Iterator

from ..ceph.osd.disks import Disks
from ..core.findings import listed
from ..definitions.mismatches import Mismatch
from ..machine.fstab import mounted_types
from .btrfs import PROFILES
from .file_systems import MOUNTS, FileSystem

_HINT = "Correct the item, or move the data to a new file system"


def list_mismatches(disks: Disks, wanted: FileSystem) -> Iterator[Mismatch]:
    kind = mounted_types(disks.machine).get(wanted.path, wanted.kind)
    is_default = wanted.mounts == MOUNTS and wanted.kind == "ext4"
    if kind != wanted.kind and not is_default:
        problem = f"the item of {wanted.name} asks for {wanted.kind}, but {wanted.path} has {kind}"
        yield Mismatch(wanted.name, "filesystem" if wanted.mounts == MOUNTS else "type", problem, _HINT)
    elif kind == "btrfs" and wanted.names_level:
        profiles = _read_profiles(disks, wanted.name)
        if profiles and PROFILES[str(wanted.raidlevel)][0] not in profiles:
            problem = (
                f"the item of {wanted.name} has the raidlevel {wanted.raidlevel}, but its data is {listed(profiles)}"
            )
            yield Mismatch(
                wanted.name, "raidlevel", problem, "Correct the item, or convert the data with btrfs balance"
            )


def _read_profiles(disks: Disks, label: str) -> list[str]:
    """The kernel has a directory for each profile that holds data (btrfs(5), "Sysfs interface")."""
    entries = [entry for disk in disks.all.values() for entry in disk.contents]
    uuid = next((one["uuid"] for one in entries if (one.get("type"), one.get("label")) == ("btrfs", label)), None)
    names = disks.machine.listdir(f"/sys/fs/btrfs/{uuid}/allocation/data")
    return [name for name in names if name.startswith(("single", "dup", "raid"))]
