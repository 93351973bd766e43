# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The OSDs of this node as entries of C(config). An entry names whole disks, which a rebuilt node would use as a whole."""

from __future__ import annotations

from typing import Any

from ..osd_map import Osd
from .disk_safety import DiskSafety
from .disks import Disk


def gathered(safety: DiskSafety) -> tuple[list[dict[str, Any]], list[str]]:
    """Return the entries without defaults, and a note for each OSD that no entry can describe."""
    found, notes = [], {}
    for disk in sorted(safety.disks.all.values(), key=lambda disk: disk.name):
        here = safety.osds(disk)
        reason = next(filter(None, (_obstacle(safety, osd) for osd in here)), None)
        for osd in here if reason else ():
            notes[osd.number] = f"{osd.name} is left out and stays as it is: {reason}"
        if here and not reason:
            found.append(_entry(safety, disk, here))
    return found, [notes[number] for number in sorted(notes)]


def _obstacle(safety: DiskSafety, osd: Osd) -> str | None:
    for disk in safety.disks.holding(osd.uuid):
        if partitions := disk.partitions_with(osd.uuid):
            return f"it uses the partition {partitions[0]}, not a whole disk"
        if disk.multipath or safety.disks.other_paths(disk):
            return f"its disk {disk.path} is reached through multipath"
    return None


def _entry(safety: DiskSafety, disk: Disk, osds: list[Osd]) -> dict[str, Any]:
    first = osds[0]
    entry: dict[str, Any] = {"device": disk.name}
    for kind in ("db", "wal"):
        for other in safety.disks.holding(first.uuid):
            if other is not disk and any(one.uuid == first.uuid and one.role == kind for one in other.labels):
                entry.setdefault(f"{kind}_device", other.name)
    entry |= {"device_class": first.device_class} if first.device_class else {}
    entry |= {"encrypted": True} if _encrypted(disk, safety) else {}
    entry |= {"osds_per_device": len(osds)} if len(osds) > 1 else {}
    return entry


def _encrypted(disk: Disk, safety: DiskSafety) -> bool:
    groups = [group for name in disk.groups if (group := safety.groups.get(name))]
    return any("ceph.encrypted=1" in tags.split(",") for group in groups for tags in group.tags.values())
