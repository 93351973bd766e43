# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds and removes what the interrupted creation of an OSD left behind.

An OSD gets its number first (C(osd new)), then its volume, tags, file system and unit. Until it has been up once, the
monitors call it C(new), and C(osd purge-new) refuses any other. An OSD without a disk is known to be of this node if its UUID
is in the log of ceph-volume here, or in the monitors' audit log together with an address of this node.
"""

from __future__ import annotations

import gzip
import zlib
from collections.abc import Collection, Sequence

from ...hardware.sysfs import names
from ...machine.machine import Machine
from ..connection import Ceph, CephError
from ..osd_map import Osd
from .disk_safety import DiskSafety, only_osd_parts
from .options import OsdEntry
from .steps import Clean, OsdPlan

# ceph-volume writes a command into its log before it runs it (ceph_volume/process.py); logrotate keeps a week
LOG = "/var/log/ceph/ceph-volume.log"
AUDIT_ENTRIES = 10000


def orphans(safety: DiskSafety, ceph: Ceph) -> list[Osd]:
    """OSDs that got a number on this node and never a disk. While a disk cannot be read, there are none for certain."""
    found = [osd for osd in safety.osd_map.osds.values() if osd.uuid and osd.new and safety.lost(osd)]
    found = [osd for osd in found if not safety.disks.holding(osd.uuid)]
    if not found or safety.disks.unreadable():
        return []
    logged = _logged(safety.machine, {osd.uuid for osd in found})
    rest = {osd.uuid for osd in found} - logged
    logged |= _audited(safety.machine, ceph, rest) if rest else set()
    return [osd for osd in found if osd.uuid in logged]


def _logged(machine: Machine, uuids: Collection[str]) -> set[str]:
    """Those for which ceph-volume on this node requested a number."""
    found: set[str] = set()
    folder, _slash, name = LOG.rpartition("/")
    for entry in names(machine, folder):
        if entry == name or entry.startswith(f"{name}."):
            raw = machine.read_bytes(f"{folder}/{entry}") or b""
            try:
                text = (gzip.decompress(raw) if entry.endswith(".gz") else raw).decode(errors="replace")
            except (OSError, EOFError, zlib.error):
                continue
            found |= {uuid for uuid in uuids if f"osd new {uuid}" in text}
    return found


def _audited(machine: Machine, ceph: Ceph, uuids: Collection[str]) -> set[str]:
    """Those whose number was requested from an address of this node."""
    try:
        rows = ceph.command("log last", num=AUDIT_ENTRIES, level="info", channel="audit")
    except CephError:
        return set()
    own = [f"{f'[{address}]' if ':' in address else address}:" for address in machine.addresses()]
    found = set()
    for row in rows or ():
        message = str(row.get("message", ""))
        client = message.partition("entity=")[0]
        if "osd new" in message and any(f" {address}" in client or f":{address}" in client for address in own):
            found |= {uuid for uuid in uuids if uuid in message}
    return found


def clean(plan: OsdPlan, where: str, osds: Sequence[Osd]) -> None:
    """Plans to remove OSDs whose creation was interrupted, from all disks that have a part of them."""
    safety = plan.safety
    for osd in osds:
        whole, tagged = [], False
        for disk in safety.disks.holding(osd.uuid):
            if disk.groups and any(label.fsid for label in disk.labels if label.uuid == osd.uuid):
                tagged = True
            elif all(safety.osd(label) in osds for label in disk.labels) and only_osd_parts(disk.path, disk.contents):
                whole.append(disk)
                if used := safety.in_use(disk):
                    plan.refuse(where, f"{disk.name} cannot be wiped to create {osd.name} again: {'; '.join(used)}.")
            else:
                plan.refuse(
                    where,
                    f"the creation of {osd.name} on {disk.name} was interrupted, but the disk holds more than this OSD:"
                    f" {disk.description()}. Remove the OSD by hand.",
                )
        plan.steps.append(Clean(where, osd, tagged, tuple(whole)))


def clean_db_devices(plan: OsdPlan, entry: OsdEntry, interrupted: Sequence[Osd]) -> None:
    """Plans to wipe DB and WAL devices on which a creation was interrupted before any OSD was identifiable."""
    safety = plan.safety
    for kind, device, _size in entry.db_devices():
        disk = safety.disks.find(device)
        if (
            disk
            and not safety.shareable(disk)
            and not any(safety.osd(label) in interrupted for label in disk.labels)
            and safety.only_leftovers(disk)
        ):
            plan.steps.append(Clean(f"{entry.where}: {kind}_device", None, False, (disk,)))
