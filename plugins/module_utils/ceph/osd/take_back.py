# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plans the OSDs of a reinstalled node. Those that were its own keep their numbers and their data, and no disk is wiped."""

from __future__ import annotations

from collections.abc import Collection

from ..osd_map import Osd, OsdMap
from .creation import Creation
from .default_sizes import DefaultSizes
from .disk_safety import DiskSafety
from .disks import Disk, Disks
from .options import OsdEntry
from .steps import MarkIn, OsdStep, Start

NEVER_WIPES = "No disk is wiped while a node is taken back"


class TakeBack(Creation):
    def __init__(self, safety: DiskSafety, node: str, force: Collection[int], sizes: DefaultSizes) -> None:
        super().__init__(safety, node, force, sizes, allow_wipe=False)

    def _start(self, entry: OsdEntry, disk: Disk, osd: Osd, start_failed: bool) -> list[OsdStep]:
        if osd.host and osd.host.partition(".")[0] != self.node:
            self.refuse(entry.where, f"{osd.name} ran on {osd.host}, not on {self.node}.")
            return []
        found: list[OsdStep] = []
        if not osd.up and not self.safety.running(osd):
            # also if it has a directory, because an interrupted activation may not have enabled its units
            found.append(Start(entry.where, osd, _can_activate(disk)))
        if osd.auto_out:
            found.append(MarkIn(entry.where, osd))
        elif not osd.inside:
            self._warn_of_out(entry, osd)
        return found

    def _wipe(self, where: str, entry: OsdEntry, disk: Disk) -> None:
        problem = f"the disk is not empty and has no OSD that this cluster knows, found {disk.description()}"
        self.refuse(where, f"{problem}. {NEVER_WIPES}.")


def _can_activate(disk: Disk) -> bool:
    """Whether the OSD is on LVM or on the whole disk. That of ceph-disk has a partition with its own directory."""
    return bool(disk.groups) or all(one["device"] == disk.path for one in disk.contents)


def assumed_map(disks: Disks) -> OsdMap:
    """For a prediction on a node that cannot ask Ceph yet: every OSD on its disks is in the cluster, and down."""
    labels = [label for disk in disks.all.values() for label in disk.labels if label.fsid]
    osds = {
        label.number: Osd(label.number, label.uuid, False, True, False, {}, None, None)
        for label in labels
        if label.number is not None and label.uuid
    }
    return OsdMap(str(labels[0].fsid) if labels else "", osds)
