# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides whether a disk is empty, and lists its contents. If a check fails, the answer is unknown, never empty.

This is stricter than PVE/Diskmanage.pm (get_disks): it finds all signatures instead of the first, reads the labels of Ceph
and LVM from the disk itself, and opens the disk exclusively, which fails if the kernel or a process uses it.
"""

from __future__ import annotations

import dataclasses
import json
import os
import re
from typing import Any

from ..core.errors import CliError, NotInstalled, Timeout
from ..machine.commands import Command
from ..machine.machine import Machine
from . import bluestore, firmware, lvm, sysfs, zfs_label
from .devices import Devices

# --no-act is read-only. Unlike blkid --probe, it does not stop at contradicting signatures
WIPEFS = Command(("wipefs", "--no-act", "--json"), ("device",))
# 2: nothing found
BLKID = Command(("blkid", "--probe", "--output", "export"), ("device",), ok=(0, 2, 8))
# libblkid also reports "no signature" on read errors, so the areas that it examines are read first
MARGIN = 2 << 20
TABLES = {"gpt", "dos", "PMBR", "atari", "bsd", "mac", "minix", "sgi", "solaris_x86", "sun", "ultrix", "unixware"}
KINDS = {
    "LVM2_member": "lvm",
    "LVM1_member": "lvm",
    "zfs_member": "zfs",
    "ceph_bluestore": "ceph_osd",
    "crypto_LUKS": "luks",
    "BitLocker": "luks",
    "swap": "swap",
    "swsuspend": "swap",
}
# partition types of UEFI and Linux
PARTITION_TYPES = {
    "c12a7328-f81f-11d2-ba4b-00a0c93ec93b": "EFI system",
    "21686148-6449-6e6f-744e-656564454649": "BIOS boot",
    "0fc63daf-8483-4772-8e79-3d69d8477de4": "Linux",
    "0657fd6d-a4ab-43c4-84e5-0933c84b4f4f": "Linux swap",
    "e6d6d379-f507-44c2-a23c-238f2a3df928": "Linux LVM",
    "a19d880f-05fc-4d3b-a006-743f0f84911e": "Linux RAID",
    "6a898cc3-1dd2-11b2-99a6-080020736631": "ZFS",
    "6a945a3b-1dd2-11b2-99a6-080020736631": "ZFS reserved",
    "ebd0a0a2-b9e5-4433-87c0-68b6b72699c7": "Windows data",
    "4fbd7e29-9d25-41b8-afd0-062c0ceff05d": "Ceph OSD",
    "cafecafe-9b03-4f30-b4c6-b4b80ceff106": "Ceph block",
    "30cd0809-c2b2-499c-8879-2d6b78529876": "Ceph DB",
    "5ce17fce-4087-4169-b7ff-056cc58473f9": "Ceph WAL",
    "45b0969e-9b03-4f30-b4c6-b4b80ceff106": "Ceph journal",
}
BOOT_MOUNTS = {"/", "/boot", "/boot/efi", "/efi"}
HOLDERS = (("LVM-", "logical volume"), ("CRYPT-", "decrypted device"), ("mpath-", "multipath device"))

Entry = dict[str, Any]


@dataclasses.dataclass(frozen=True)
class Usage:
    """Devices in use: mount points by major:minor and by ZFS pool, and swap by major:minor."""

    machine: Machine
    devices: Devices
    nodes: dict[str, str]
    mounts: dict[str, list[str]]
    pools: dict[str, list[str]]
    swaps: set[str]
    boot_uuids: set[str]

    @staticmethod
    def read(machine: Machine, devices: Devices, nodes: dict[str, str]) -> Usage:
        numbers = {path: number for number, path in nodes.items()}
        mounts: dict[str, list[str]] = {}
        pools: dict[str, list[str]] = {}
        for line in (sysfs.text(machine, "/proc/self/mountinfo") or "").splitlines():
            head, _dash, tail = line.partition(" - ")
            fields, (kind, source) = head.split(" "), tail.split(" ")[:2]
            place = _unescape(fields[4])
            if kind == "zfs":
                pools.setdefault(source.partition("/")[0], []).append(place)
            else:
                # btrfs has its own device numbers
                number = fields[2] if fields[2] in nodes else numbers.get(sysfs.real(machine, source), fields[2])
                mounts.setdefault(number, []).append(place)
        lines = (sysfs.text(machine, "/proc/swaps") or "").splitlines()[1:]
        paths = [sysfs.real(machine, _unescape(line.split()[0])) for line in lines]
        swaps = {numbers[path] for path in paths if path in numbers}
        uuids = {uuid.lower() for uuid in firmware.proxmox_boot_uuids(machine)}
        return Usage(machine, devices, nodes, mounts, pools, swaps, uuids)


def _unescape(path: str) -> str:
    return re.sub(r"\\([0-7]{3})", lambda match: chr(int(match[1], 8)), path)


def inspect_disk(usage: Usage, path: str, number: str, base: str, size: int) -> dict[str, Any]:
    """C(contents), C(empty), C(reason), C(blank) and C(boot) of M(node_facts)."""
    inspection = _Inspection(usage)
    if not size:
        inspection.doubt(f"{path}: no medium")
        return inspection.result(None)
    blank = inspection.margins(path, size)
    inspection.device(path, number, base, size)
    for name in sysfs.names(usage.machine, base):
        if sysfs.number(usage.machine, f"{base}/{name}/partition") is not None:
            inspection.partition(f"{base}/{name}")
    if not inspection.taken:
        inspection.claim(path)
    return inspection.result(blank)


class _Inspection:
    """The contents found on a disk, and the errors that leave doubts."""

    def __init__(self, usage: Usage) -> None:
        self.usage = usage
        self.entries: list[Entry] = []
        self.doubts: list[str] = []
        self.places: list[str] = []
        self.boot = False

    @property
    def taken(self) -> bool:
        return any(entry["what"] in ("mounted", "held", "swap_active") for entry in self.entries)

    def result(self, blank: bool | None) -> dict[str, Any]:
        return {
            "contents": self.entries,
            "empty": False if self.entries else None if self.doubts else True,
            "reason": "; ".join(self.doubts) or None,
            "blank": blank,
            "boot": self.boot or bool(BOOT_MOUNTS & set(self.places)),
        }

    def add(self, device: str, what: str, text: str, **details: Any) -> None:
        self.entries.append({"device": device, "what": what, "text": text, **details})

    def doubt(self, reason: str) -> None:
        if reason not in self.doubts:
            self.doubts.append(reason)

    def reader(self, path: str) -> lvm.Reader:
        return lambda offset, size: self.usage.devices.read(path, offset, size)

    def margins(self, path: str, size: int) -> bool | None:
        """Whether both ends of the disk are all zeros, None on read errors."""
        length = min(MARGIN, size)
        try:
            return all(self.reader(path)(offset, length) == bytes(length) for offset in (0, size - length))
        except OSError as error:
            self.doubt(f"{path} cannot be read: {error.strerror}")
            return None

    def device(self, path: str, number: str, base: str, size: int) -> None:
        """Signatures and use of a disk or partition."""
        for signature in self.signatures(path):
            self.signature(path, signature)
        if not any(entry["what"] == "ceph_osd" for entry in self.entries):
            self.bluestore(path, size)
        self.uses(path, number, base)

    def partition(self, base: str) -> None:
        machine = self.usage.machine
        number = sysfs.text(machine, f"{base}/dev") or ""
        path = self.usage.nodes.get(number)
        size = (sysfs.number(machine, f"{base}/size") or 0) * 512
        properties = dict(line.partition("=")[::2] for line in self._export(path).splitlines()) if path else {}
        kind = properties.get("PART_ENTRY_TYPE", "").lower()
        known = PARTITION_TYPES.get(kind, kind or None)
        self.add(
            path or f"/dev/{os.path.basename(base)}",
            "partition",
            f"partition{f' ({known})' if known else ''}, {size >> 20} MiB",
            number=sysfs.number(machine, f"{base}/partition"),
            size=size,
            type=known,
            label=properties.get("PART_ENTRY_NAME"),
        )
        if path and size > 1024:  # an extended partition has two sectors
            self.device(path, number, base, size)

    def _export(self, path: str) -> str:
        return sysfs.output(self.usage.machine, BLKID, device=path) or ""

    def signatures(self, path: str) -> list[dict[str, Any]]:
        try:
            result = json.loads(self.usage.machine.cli.run(WIPEFS, device=path).stdout or "{}")
        except (CliError, NotInstalled, Timeout) as error:
            self.doubt(str(error))
            return []
        # copies of a superblock have the same signature
        return list({(one["type"], one.get("uuid")): one for one in result.get("signatures", [])}.values())

    def signature(self, path: str, one: dict[str, Any]) -> None:
        kind, label, uuid = one["type"], one.get("label"), one.get("uuid")
        what = (
            "partition_table"
            if kind in TABLES
            else "raid"
            if kind.endswith("_raid_member")
            else KINDS.get(kind, "filesystem")
        )
        details = {"type": kind, "label": label, "uuid": uuid}
        if what == "ceph_osd":
            self.bluestore(path, 0)
        elif what == "lvm":
            self.lvm(path, details)
        elif what == "zfs":
            self.places += self.usage.pools.get(label or "", [])
            self.add(path, what, f"ZFS, pool {label or 'unknown'}", pool=label, **details, **self.pool_state(path))
        elif what == "filesystem":
            self.boot = self.boot or (uuid or "").lower() in self.usage.boot_uuids
            self.add(path, what, f"filesystem {kind}{f' ({label})' if label else ''}", **details)
        else:
            texts = {
                "partition_table": f"partition table {kind}",
                "raid": f"RAID member ({kind})",
                "luks": f"encrypted ({kind})",
            }
            self.add(path, what, texts.get(what, what), **details)

    def pool_state(self, path: str) -> dict[str, Any]:
        try:
            found = zfs_label.read_label(self.reader(path))
        except OSError:
            found = None
        return dataclasses.asdict(found) if found else {}

    def lvm(self, path: str, details: dict[str, Any]) -> None:
        try:
            found = lvm.read_physical_volume(self.reader(path))
        except OSError as error:
            self.doubt(f"{path} cannot be read: {error.strerror}")
            found = None
        group = found.group if found else None
        volumes = found.volumes if found else {}
        state = f"volume group {group}" if group else "no volume group" if found else "unknown volume group"
        details |= {"host": found.host, "system_id": found.system_id} if found and group else {}
        self.add(
            path, "lvm", f"LVM physical volume, {state}", volume_group=group, logical_volumes=sorted(volumes), **details
        )
        for name, tags in sorted(volumes.items()):
            if osd := bluestore.parse_tags(tags):
                self.osd(path, osd, f" on logical volume {group}/{name}")

    def bluestore(self, path: str, size: int) -> None:
        """The label of an OSD, or a copy within C(size) if the first one was overwritten."""
        for position in (0, *bluestore.COPIES):
            if position and position + bluestore.BLOCK > size:
                return
            try:
                label = bluestore.parse_label(self.reader(path)(position, bluestore.BLOCK))
            except OSError as error:
                self.doubt(f"{path} cannot be read: {error.strerror}")
                return
            if label and position:
                text = f"remains of a Ceph OSD (label copy at {position >> 30} GiB)"
                self.add(path, "ceph_remains", text, **label)
            elif label:
                self.osd(path, label, "")
            if label:
                return

    def osd(self, path: str, osd: dict[str, Any], where: str) -> None:
        name = f"osd.{osd['osd_id']}" if osd["osd_id"] else osd["osd_fsid"] or "unknown"
        role = f" ({osd['role']})" if osd["role"] not in (None, "block") else ""
        self.add(path, "ceph_osd", f"Ceph {name}{role} of cluster {osd['cluster_fsid'] or 'unknown'}{where}", **osd)

    def uses(self, path: str, number: str, base: str) -> None:
        places = self.usage.mounts.get(number, [])
        if places:
            self.places += places
            self.add(path, "mounted", f"mounted on {', '.join(places)}", places=places)
        if number in self.usage.swaps:
            self.add(path, "swap_active", "in use as swap")
        for name in sysfs.names(self.usage.machine, f"{base}/holders"):
            self.holder(path, name, f"{base}/holders/{name}")

    def holder(self, path: str, name: str, base: str) -> None:
        machine = self.usage.machine
        label = sysfs.text(machine, f"{base}/dm/name")
        uuid = sysfs.text(machine, f"{base}/dm/uuid") or ""
        kind = next((name for start, name in HOLDERS if uuid.startswith(start)), "device")
        shown = f"{kind} {label or name}"
        self.add(path, "held", f"used by {shown}", holder=label or name, kind=kind)
        self.uses(f"/dev/{name}", sysfs.text(machine, f"{base}/dev") or "", sysfs.real(machine, base))

    def claim(self, path: str) -> None:
        try:
            if self.usage.devices.in_use(path):
                self.add(path, "busy", "opened by the kernel or a process")
        except OSError as error:
            self.doubt(f"{path} cannot be opened: {error.strerror}")
