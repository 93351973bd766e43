# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The disks of this node, their volume groups, and the labels of the OSDs on them.

An OSD is identified by its UUID: in the tags of its logical volumes (ceph-volume, devices/lvm/prepare.py), or in the
BlueStore label of an OSD without LVM. Its number and the kernel's device names can change.
"""

from __future__ import annotations

import dataclasses
import json
import re
from collections.abc import Callable, Mapping
from typing import Any

from ...core.errors import CliError, NotInstalled, Timeout
from ...hardware import bluestore, sysfs
from ...hardware import disks as hardware
from ...hardware.devices import Devices
from ...hardware.disk_names import meant_by
from ...machine import commands
from ...machine.machine import Machine

# Names that prepare.py and PVE/API2/Ceph/OSD.pm give to volumes; only a block volume has the UUID of the OSD itself
VOLUME = re.compile(r"osd-(block|db|wal)-([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})")
GROUP = re.compile(r"ceph-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")

_REPORT = ("--reportformat", "json", "--units", "b", "--nosuffix", "--binary")
PVS = commands.Command(("pvs", *_REPORT, "--readonly", "-o", "pv_name,vg_name,vg_free"))
# With --readonly, LVM does not ask the kernel whether a volume is open (tools/lvmcmdline.c)
LVS = commands.Command(("lvs", "--all", *_REPORT, "-o", "vg_name,lv_name,lv_size,lv_device_open,lv_tags"))


@dataclasses.dataclass(frozen=True)
class Label:
    """Identity of an OSD as written on a disk, None for what is missing there. C(role): block, db or wal.

    C(blank): a volume named like that of an OSD, without tags and content. ceph-volume leaves one when it is interrupted
    after creating the volume, and when it zaps an OSD without C(--destroy).
    """

    uuid: str | None
    number: int | None
    fsid: str | None
    role: str | None
    blank: bool = False

    @property
    def name(self) -> str:
        return f"osd.{self.number}" if self.number is not None else f"an OSD ({self.uuid or 'unknown'})"

    @property
    def description(self) -> str:
        return f"{self.name} of {f'the cluster {self.fsid}' if self.fsid else 'an unknown cluster'}"


@dataclasses.dataclass(frozen=True)
class Disk:
    """C(path): its current kernel name. C(facts): its entry in M(node_facts)."""

    path: str
    facts: Mapping[str, Any]
    labels: tuple[Label, ...]

    @property
    def contents(self) -> list[dict[str, Any]]:
        return list(self.facts["contents"])

    @property
    def empty(self) -> bool | None:
        return self.facts["empty"]

    @property
    def name(self) -> str:
        return self.facts["stable_id"] or self.path

    def is_named(self, name: str) -> bool:
        """Whether a record means this disk. Its preferred name may have changed since."""
        return name in (self.name, *self.facts.get("by_id", ())) or meant_by(name, [self.facts]) is not None

    @property
    def size(self) -> int:
        return int(self.facts["size"])

    @property
    def groups(self) -> list[str | None]:
        """Names of its volume groups; None for a physical volume outside any group."""
        return [one.get("volume_group") for one in self.contents if one["what"] == "lvm"]

    @property
    def volumes(self) -> list[str]:
        return [name for one in self.contents if one["what"] == "lvm" for name in one["logical_volumes"]]

    @property
    def multipath(self) -> bool:
        return any(one["what"] == "held" and one["kind"] == "multipath device" for one in self.contents)

    def is_path_of(self, other: Disk) -> bool:
        """Whether both lead to one physical disk. Some disks have no unique WWID, but then their serial numbers differ."""
        same = all(self.facts[key] == other.facts[key] for key in ("wwn", "serial", "size"))
        return same and bool(self.facts["wwn"]) and self.path != other.path

    def partitions_with(self, uuid: str) -> list[str]:
        """Its partitions that hold a part of an OSD."""
        devices = {one["device"] for one in self.contents if (one.get("osd_fsid") or "").lower() == uuid}
        return sorted(devices - {self.path})

    def description(self) -> str:
        """Its contents as text for messages."""
        found = [
            one["text"] if one["device"] == self.path else f"{one['device']}: {one['text']}" for one in self.contents
        ]
        return "; ".join([*found, *([self.facts["reason"]] if self.facts["reason"] else [])]) or "nothing"


class Disks:
    """All disks by their kernel names."""

    def __init__(self, machine: Machine, devices: Devices | None = None) -> None:
        self.machine = machine
        self.devices = devices or Devices(machine)
        self.all: dict[str, Disk] = {}
        self.read()

    def read(self) -> None:
        self.all = {
            one["device"]: Disk(one["device"], one, _labels(one, self._first_block))
            for one in hardware.disks(self.machine, self.devices, smart=False)
        }

    def _first_block(self, group: str, volume: str) -> bytes | None:
        """The first block of a volume; None if it is inactive or cannot be read."""
        try:
            return self.devices.read(f"/dev/{group}/{volume}", 0, bluestore.BLOCK)
        except OSError:
            return None

    def real(self, path: str) -> str:
        """The current kernel name."""
        return sysfs.real(self.machine, hardware.current_name(self.machine, path))

    def find(self, path: str) -> Disk | None:
        """The whole disk that a path leads to."""
        return self.all.get(self.real(path))

    def exists(self, path: str) -> bool:
        return self.machine.path(self.real(path)).exists()

    def problem(self, path: str) -> str | None:
        """Why a path cannot stand for a whole disk."""
        if not self.exists(path):
            return f"{path} does not exist on this node"
        return None if self.find(path) else f"{self.real(path)} is not a whole local disk"

    def holding(self, uuid: str) -> list[Disk]:
        """Every disk with the data, DB or WAL of an OSD."""
        return [disk for disk in self.all.values() if any(one.uuid == uuid for one in disk.labels)] if uuid else []

    def copies(self, disk: Disk, uuid: str) -> list[str]:
        """Names of other disks with the data of the same OSD. Which one is the original cannot be told."""
        return [
            other.name
            for other in self.holding(uuid)
            if other.path != disk.path
            and not other.is_path_of(disk)
            and any(label.uuid == uuid and label.role in ("block", None) for label in other.labels)
        ]

    def other_paths(self, disk: Disk) -> list[Disk]:
        return [other for other in self.all.values() if other.is_path_of(disk)]

    def unreadable(self) -> list[Disk]:
        return [disk for disk in self.all.values() if disk.empty is None]

    def volume_groups(self) -> VolumeGroups:
        in_lvm = any(disk.groups for disk in self.all.values())
        return VolumeGroups.read(self.machine) if in_lvm else VolumeGroups({}, known=True)


def _labels(facts: Mapping[str, Any], first_block: Callable[[str, str], bytes | None]) -> tuple[Label, ...]:
    """Of an entry in M(node_facts). A volume without all its tags is identified by its name and the label inside."""
    found = []
    named = []
    for one in facts["contents"]:
        if one["what"] in ("ceph_osd", "ceph_remains"):
            found.append(_label(one))
        elif one["what"] == "lvm" and GROUP.fullmatch(group := one.get("volume_group") or ""):
            matches = [match for match in map(VOLUME.fullmatch, one["logical_volumes"]) if match]
            named += [(group, match) for match in matches if match[1] == "block"]
    known = {one.uuid for one in found}
    partial = [_untagged(match[2], first_block(group, match[0])) for group, match in named if match[2] not in known]
    # ceph-volume first tags a volume with its type alone
    return tuple([one for one in found if one.uuid or one.fsid or not partial] + partial)


def _untagged(uuid: str, block: bytes | None) -> Label:
    if block and (found := bluestore.parse_label(block)):
        return _label({**found, "role": "block"})
    return Label(uuid, None, None, "block", blank=block is not None and not any(block))


def _label(one: Mapping[str, Any]) -> Label:
    number = str(one.get("osd_id") or "")
    uuid, fsid = one.get("osd_fsid"), one.get("cluster_fsid")
    return Label(
        uuid.lower() if uuid else None,
        int(number) if number.isdigit() else None,
        fsid.lower() if fsid else None,
        one.get("role"),
    )


@dataclasses.dataclass(frozen=True)
class VolumeGroup:
    """C(free) in bytes; C(devices): its physical volumes; C(open): volumes in use; C(tags) and C(sizes) by volume."""

    name: str
    free: int
    devices: tuple[str, ...]
    open: tuple[str, ...]
    tags: Mapping[str, str]
    sizes: Mapping[str, int]


@dataclasses.dataclass(frozen=True)
class VolumeGroups:
    """All volume groups by name; C(known) is false where LVM cannot be asked."""

    groups: Mapping[str, VolumeGroup]
    known: bool

    def get(self, name: str | None) -> VolumeGroup | None:
        return self.groups.get(name) if name else None

    @classmethod
    def read(cls, machine: Machine) -> VolumeGroups:
        try:
            physical = _rows(machine, PVS, "pv")
            logical = _rows(machine, LVS, "lv")
        except (NotInstalled, CliError, Timeout):
            return cls({}, known=False)
        found = {}
        for name in sorted({row["vg_name"] for row in physical if row["vg_name"]}):
            own = [row for row in physical if row["vg_name"] == name]
            volumes = [row for row in logical if row["vg_name"] == name]
            found[name] = VolumeGroup(
                name,
                int(own[0]["vg_free"] or 0),
                tuple(sorted(row["pv_name"] for row in own)),
                tuple(sorted(row["lv_name"] for row in volumes if str(row["lv_device_open"]) == "1")),
                {row["lv_name"]: row["lv_tags"] for row in volumes},
                {row["lv_name"]: int(row.get("lv_size") or 0) for row in volumes},
            )
        return cls(found, known=True)


def _rows(machine: Machine, command: commands.Command, kind: str) -> list[dict[str, Any]]:
    output = json.loads(machine.cli.run(command).stdout or "{}")
    return [row for report in output.get("report", []) for row in report.get(kind, [])]
