# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Starts the stopped mount unit of a file system that the inventory lists.

A unit is ours if it is like those that both products write (PVE/API2/Disks/Directory.pm, src/api2/node/disks/directory.rs): it
mounts the file system of the listed disks by its UUID.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from pathlib import Path

from ..ceph.osd.disks import Disks
from ..core import wording
from ..core.effects import Declared
from ..core.findings import Finding
from ..machine.commands import SYSTEMCTL
from ..machine.machine import Machine
from .file_systems import FileSystem
from .takeover import UNIT_NAME, UNITS


@dataclass(frozen=True)
class Start:
    system: FileSystem
    unit: str

    def summary(self) -> Declared:
        return wording.entry({**self.system.details(), "action": "start"}, "start", self.unit)

    def run(self, machine: Machine) -> None:
        machine.cli.run(SYSTEMCTL, verb="enable", units=[self.unit])
        machine.cli.run(SYSTEMCTL, verb="start", units=[self.unit], timeout=1800)


def plan(disks: Disks, one: FileSystem) -> Start | Finding | None:
    """Return None unless the file system has a stopped unit of ours."""
    machine = disks.machine
    uuid = _idle_uuid(disks, one)
    place = machine.path(one.path)
    if uuid is None or place.is_mount():
        return None
    unit = machine.cli.run(UNIT_NAME, path=one.path).stdout.strip()
    if not _is_ours(machine, unit, one, uuid):
        return None
    if has_files(place):
        problem = f"is not mounted, and {one.path} has files that the mount would hide"
        # Btrfs is recognized without its mount, so the run can go on
        return replace(one.finding("", problem, "Move them away"), warning=one.kind == "btrfs")
    return Start(one, unit)


def _idle_uuid(disks: Disks, one: FileSystem) -> str | None:
    """Return the UUID of the file system that is on exactly the listed disks, if nothing uses or shares them."""
    uuids: set[str | None] = set()
    for device in one.devices:
        disk = disks.find(device)
        if disk is None:
            return None
        for entry in disk.contents:
            if entry["what"] == "filesystem" and entry.get("type") == one.kind:
                uuids.add(entry.get("uuid"))
            elif entry["what"] not in ("partition", "partition_table"):
                return None
    if len(uuids) != 1:
        return None
    uuid = uuids.pop()
    listed = {disks.real(device) for device in one.devices}
    for disk in disks.all.values():
        has_it = any(entry.get("uuid") == uuid for entry in disk.contents)
        if has_it != (disk.path in listed):
            return None
    return uuid


def _is_ours(machine: Machine, unit: str, one: FileSystem, uuid: str) -> bool:
    text = machine.read(f"{UNITS}/{unit}") or ""
    for name in machine.listdir(f"{UNITS}/{unit}.d"):
        if name.endswith(".conf"):
            text += "\n" + (machine.read(f"{UNITS}/{unit}.d/{name}") or "")
    settings = dict(re.findall(r"^\s*(What|Where)\s*=\s*(\S+)", text, re.MULTILINE))
    return settings == {"What": f"/dev/disk/by-uuid/{uuid}", "Where": one.path}


def has_files(place: Path) -> bool:
    """Empty directories do not count: Proxmox VE creates those of a storage that lacks C(is_mountpoint)."""
    return any(entry.is_symlink() or not entry.is_dir() or entry.is_mount() for entry in place.rglob("*"))
