# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Storage on the disks of a single machine, as an inventory describes it."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..ceph.osd.disks import Disk, Disks
from ..core import wording
from ..core.effects import Declared
from ..core.findings import Finding, listed
from .mount_points import MOUNTS, NODE_MOUNTS
from .raid_levels import BTRFS_RAID, PARITY, RAID, STRIPED

# Options of the module that name ZFS pools
CONSENTS = ("allow_import", "force_import", "allow_extend")
# Packages by type. Proxmox VE does not depend on them.
TOOLS = {"btrfs": "btrfs-progs", "xfs": "xfsprogs", "zfs": "zfsutils-linux"}
# Devices of a ZFS pool that do not hold its data, by option
CLASSES = ("log", "cache", "special")


@dataclass(frozen=True)
class FileSystem:
    """One item of C(config). C(mounts): where the product mounts file systems. C(options): of a ZFS pool.

    C(consents): those of C(CONSENTS) that name it. C(names_level): C(raidlevel) is not just the default.
    """

    name: str
    devices: tuple[str, ...]
    kind: str
    raidlevel: str | None
    mounts: str
    options: Mapping[str, Any] = field(default_factory=dict)
    classes: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    replace_healthy: bool = False
    vdevs: int | None = None
    consents: frozenset[str] = frozenset()
    names_level: bool = False

    @classmethod
    def from_config(cls, item: Mapping[str, Any], consents: Mapping[str, Any] | None = None) -> FileSystem:
        kind = item.get("type") or item.get("filesystem") or "ext4"
        raidlevel = item.get("raidlevel") or ("single" if kind in ("zfs", "btrfs") else None)
        options = {name: item[name] for name in ("ashift", "compression", "draid") if item.get(name) is not None}
        classes = {name: tuple(item[name]) for name in CLASSES if item.get(name)}
        mounts = NODE_MOUNTS if item.get("type") else MOUNTS
        healthy = bool(item.get("replace_healthy"))
        given = frozenset(name for name in CONSENTS if item["name"] in ((consents or {}).get(name) or ()))
        devices, vdevs = tuple(item["devices"]), item.get("vdevs")
        names_level = bool(item.get("raidlevel"))
        return cls(item["name"], devices, kind, raidlevel, mounts, options, classes, healthy, vdevs, given, names_level)

    @property
    def layout(self) -> tuple[str, list[tuple[str, ...]]]:
        """The level of the data vdevs of a ZFS pool, and the disks of each."""
        pairs = self.raidlevel == "raid10"
        width = 2 if pairs else len(self.devices) // (self.vdevs or 1)
        groups = [self.devices[first : first + width] for first in range(0, len(self.devices), width)]
        return "mirror" if pairs else str(self.raidlevel), groups

    def consent(self, option: str) -> str:
        """How to give it, for a hint."""
        return f"add to pve_storage_{option}: [{self.name}] (option {option} of the module)"

    @property
    def groups(self) -> dict[str, tuple[str, ...]]:
        """All devices by their option."""
        return {"devices": self.devices, **self.classes}

    @property
    def mounted(self) -> bool:
        return self.kind in ("ext4", "xfs", "btrfs") or self.mounts == MOUNTS

    @property
    def definition(self) -> dict[str, Any]:
        """As a storage of the cluster, like the one that Proxmox VE offers to add (PVE/API2/Disks/*.pm)."""
        return {
            "zfs": {"type": "zfspool", "pool": self.name, "content": "rootdir,images"},
            "lvm": {"type": "lvm", "vgname": self.name, "content": "rootdir,images"},
            "lvmthin": {"type": "lvmthin", "vgname": self.name, "thinpool": self.name, "content": "rootdir,images"},
        }.get(self.kind) or {
            "type": "btrfs" if self.kind == "btrfs" else "dir",
            "path": self.path,
            "is_mountpoint": "yes",
            "content": "rootdir,images,iso,backup,vztmpl,snippets",
        }

    @property
    def path(self) -> str:
        return f"{self.mounts}/{self.name}"

    def finding(self, option: str, problem: str, hint: str = "") -> Finding:
        """C([store1].devices: …), for the list that the item is in."""
        return Finding(option, problem, hint).inside(f"[{self.name}]")

    def summary(self, action: str = "") -> Declared:
        """The entry of C(changes). That of a creation has no action."""
        values = {**self.details(), **({"action": action} if action else {})}
        name = {"zfs": "ZFS pool", "lvm": "volume group", "lvmthin": "LVM-thin pool"}.get(self.kind)
        subject = f"{name} {self.name}" if name else f"{self.kind} file system {self.path}"
        return wording.entry(values, action or "create", subject)

    def details(self) -> dict[str, Any]:
        place = {"path": self.path} if self.mounted else {}
        raid = {"raidlevel": self.raidlevel} if self.raidlevel else {}
        return {"name": self.name, **place, "devices": list(self.devices), "filesystem": self.kind, **raid}

    def on(self, disk: Disk) -> bool:
        if self.kind == "zfs":
            return any(one["what"] == "zfs" and one.get("pool") == self.name for one in disk.contents)
        if self.kind in ("lvm", "lvmthin"):
            return self.name in disk.groups
        if self.kind == "btrfs":
            # the kernel only names one disk of a mounted file system
            return any(one.get("type") == "btrfs" and one.get("label") == self.name for one in disk.contents)
        return any(one["what"] == "mounted" and self.path in one["places"] for one in disk.contents)


def check(wanted: Sequence[FileSystem]) -> Iterator[Finding]:
    """What is wrong with the list itself."""
    names: set[str] = set()
    devices: set[str] = set()
    for one in wanted:
        if not re.fullmatch(r"[A-Za-z0-9_][A-Za-z0-9_.:+-]*", one.name):
            yield one.finding("name", f"expected letters, digits and inner '.', '_' or '-', found '{one.name}'")
        if one.name in names:
            yield one.finding("", "listed twice")
        names.add(one.name)
        for option, group in one.groups.items():
            for device in group:
                if device in devices:
                    yield one.finding(option, f"{device} is listed twice")
                devices.add(device)
        yield from _options(one)
        yield from _count(one)


def _options(one: FileSystem) -> Iterator[Finding]:
    raidlevel = ["raidlevel"] if one.raidlevel and one.kind != "btrfs" else []
    replace_healthy = ["replace_healthy"] if one.replace_healthy else []
    vdevs = [] if one.vdevs is None else ["vdevs"]
    for option in [*raidlevel, *one.options, *one.classes, *replace_healthy, *vdevs]:
        if one.kind != "zfs":
            yield one.finding(option, "only valid for zfs")
        elif option == "draid" and not str(one.raidlevel).startswith("draid"):
            yield one.finding(option, "only valid for the raidlevels draid, draid2 and draid3")
        elif option == "vdevs" and one.raidlevel not in STRIPED:
            yield one.finding(option, f"only valid for the raidlevels {listed(STRIPED)}")


def _count(one: FileSystem) -> Iterator[Finding]:
    """The numbers of disks."""
    if one.kind == "btrfs" and one.raidlevel not in BTRFS_RAID:
        yield one.finding("raidlevel", f"expected one of {listed(BTRFS_RAID)} for btrfs, found {one.raidlevel}")
        return
    layout, count = str(one.raidlevel or one.kind), len(one.devices)
    if one.kind not in ("zfs", "btrfs"):
        layout = one.kind
    each = ""
    if one.vdevs not in (None, 1) and one.kind == "zfs" and layout in STRIPED:
        if not one.vdevs or one.vdevs < 0 or count % one.vdevs:
            yield one.finding("vdevs", f"{count} disks cannot be split into {one.vdevs} equal vdevs")
            return
        count, each = count // one.vdevs, " in each vdev"
    draid = one.options.get("draid") or {}
    least = max(
        RAID.get(layout, 1), PARITY.get(layout, 0) + int(draid.get("data") or 0) + int(draid.get("spares") or 0)
    )
    if count < least or (least == 1 and count > 1) or (layout == "raid10" and count % 2):
        number = "one disk" if least == 1 else f"at least {least} disks"
        even = ", in pairs" if layout == "raid10" else ""
        yield one.finding("devices", f"expected {number} for {layout}{even}{each}, found {count}")
    # without it, the pool is lost
    special, needed = len(one.classes.get("special", ())), PARITY.get(layout, count - 1) + 1
    if special and one.kind == "zfs" and special != needed:
        number = "one disk" if needed == 1 else f"{needed} disks"
        yield one.finding("special", f"expected {number}, as redundant as {layout}, found {special}")


def unusable(disks: Disks, one: FileSystem, option: str, devices: Sequence[str]) -> Iterator[Finding]:
    """New disks have to exist and to be empty."""
    for device in devices:
        disk = disks.find(device)
        if disk is None:
            empty = sorted(other.name for other in disks.all.values() if other.empty)
            yield one.finding(option, f"no disk {device}", f"Empty disks: {listed(empty) or 'none'}")
        elif not disk.empty:
            hint = "This module never wipes a disk"
            yield one.finding(option, f"{device} is not empty: {disk.description()}", hint)
