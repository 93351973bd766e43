# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The OSDs of this node as entries of C(config). An entry names whole disks, which a rebuilt node would use as a whole."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ..osd_map import Osd
from .disk_safety import DiskSafety
from .disks import VOLUME, Disk


def gathered(safety: DiskSafety, node: str) -> tuple[list[dict[str, Any]], list[str]]:
    """Return the entries without defaults, and a note for each OSD that no entry can describe."""
    found = []
    reasons = {
        osd.number: "no disk of this node holds its data"
        for osd in safety.osd_map.of_host(node)
        if not safety.data_disks(osd)
    }
    for disk in sorted(safety.disks.all.values(), key=lambda disk: disk.name):
        here = safety.osds(disk)
        own = {osd.number: reason for osd in here if (reason := next(_obstacles(safety, disk, osd), None))}
        if own:
            reasons |= {osd.number: own.get(osd.number, f"it shares its disk with osd.{min(own)}") for osd in here}
        elif here:
            found.append(_entry(safety, disk, here))
    return found, [f"osd.{number} is left out and stays as it is: {reasons[number]}" for number in sorted(reasons)]


def _obstacles(safety: DiskSafety, data: Disk, osd: Osd) -> Iterator[str]:
    for disk in safety.disks.holding(osd.uuid):
        if partitions := disk.partitions_with(osd.uuid):
            yield f"it uses the partition {partitions[0]}, not a whole disk"
        if disk.multipath or safety.disks.other_paths(disk):
            yield f"its disk {disk.path} is reached through multipath"
    if safety.disks.copies(data, osd.uuid):
        yield "its data is on several disks"
    if len(data.volumes) > len(data.labels) and not all(map(VOLUME.fullmatch, data.volumes)):
        yield f"its disk {data.path} has other volumes, too"
    beside = _beside(safety, data, osd)
    for kind, disk in beside.items():
        if others := safety.osds(disk):
            yield f"its {kind.upper()} is on {disk.path}, which holds the data of {others[0].name}"
    if len(beside) > len({disk.path for disk in beside.values()}):
        yield "its DB and its WAL are separate volumes on the same disk"
    if beside and len(safety.osds(data)) > 1:
        yield f"it has a separate DB or WAL, and {data.path} has several OSDs"


def _beside(safety: DiskSafety, data: Disk, osd: Osd) -> dict[str, Disk]:
    """Return the disks of its C(db) and C(wal), unless these are on its data disk."""
    return {
        kind: disk
        for kind in ("db", "wal")
        for disk in safety.disks.holding(osd.uuid)
        if disk is not data and any(one.uuid == osd.uuid and one.role == kind for one in disk.labels)
    }


def _entry(safety: DiskSafety, disk: Disk, osds: list[Osd]) -> dict[str, Any]:
    first = osds[0]
    entry: dict[str, Any] = {"device": disk.name}
    entry |= {f"{kind}_device": other.name for kind, other in _beside(safety, disk, first).items()}
    entry |= {"device_class": first.device_class} if first.device_class else {}
    entry |= {"encrypted": True} if safety.is_encrypted(disk) else {}
    entry |= {"osds_per_device": len(osds)} if len(osds) > 1 else {}
    return entry
