# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Options of C(ceph_osd): the argument spec, and the checks that need no disk."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...core import identifiers
from ...core.findings import Finding, expected
from ...definitions import mismatches

GIB = 1 << 30
# as in PVE/API2/Ceph/OSD.pm
SMALLEST = {"db": 1.0, "wal": 0.5}
_FSID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")

_INT_LIST = {"type": "list", "elements": "int", "default": []}
CONFIG = {
    "device": {"type": "path", "required": True},
    "db_device": {"type": "path"},
    "db_size": {"type": "float"},
    "wal_device": {"type": "path"},
    "wal_size": {"type": "float"},
    "device_class": {"type": "str"},
    "encrypted": {"type": "bool", "default": False},
    "osds_per_device": {"type": "int"},
    "crush_location": {"type": "dict"},
    "wipe": {"type": "bool", "default": False},
    "wipe_fsids": {"type": "list", "elements": "str", "default": []},
    "replaces": _INT_LIST,
}
ARGUMENTS: dict[str, dict[str, Any]] = {
    "config": {"type": "list", "elements": "dict", "options": CONFIG, "default": []},
    "state": {"type": "str", "choices": ["present", "absent", "gathered"], "default": "present"},
    "allow_wipe": {"type": "bool", "default": False},
    "osds": _INT_LIST,
    "cleanup": {"type": "bool", "default": False},
    "force": _INT_LIST,
    "timeout": {"type": "int", "default": 300},
    "drain_timeout": {"type": "int", "default": 3600},
    "start_failed": {"type": "bool", "default": True},
    "take_back_from": {"type": "str"},
    **mismatches.ARGUMENTS,
}


@dataclasses.dataclass(frozen=True)
class OsdEntry:
    """An entry of C(config): a disk and the OSDs on it. Sizes in GiB, as Proxmox takes them."""

    index: int
    device: str
    db_device: str | None = None
    db_size: float | None = None
    wal_device: str | None = None
    wal_size: float | None = None
    device_class: str | None = None
    encrypted: bool = False
    osds_per_device: int | None = None
    crush_location: Mapping[str, str] | None = None
    wipe: bool = False
    wipe_fsids: tuple[str, ...] = ()
    replaces: tuple[int, ...] = ()

    @property
    def where(self) -> str:
        return f"config[{self.index}] ({self.device})"

    @property
    def count(self) -> int:
        return self.osds_per_device or 1

    def db_devices(self) -> list[tuple[str, str, float | None]]:
        """(db | wal, device, GiB) for each separate device."""
        pairs = (("db", self.db_device, self.db_size), ("wal", self.wal_device, self.wal_size))
        return [(kind, device, size) for kind, device, size in pairs if device]

    def form(self) -> dict[str, Any]:
        """Parameters of POST /nodes/{node}/ceph/osd."""
        return {
            "dev": self.device,
            "db_dev": self.db_device,
            "db_dev_size": self.db_size,
            "wal_dev": self.wal_device,
            "wal_dev_size": self.wal_size,
            "encrypted": self.encrypted or None,
            "crush-device-class": self.device_class,
            "osds-per-device": self.osds_per_device if self.count > 1 else None,
        }


def read_fsids(given: str | Sequence[object] | None) -> tuple[str, ...]:
    """Ansible also takes a text with commas for a list."""
    return tuple(str(one).strip().lower() for one in (given.split(",") if isinstance(given, str) else given or ()))


def entries(config: Sequence[Mapping[str, Any]]) -> list[OsdEntry]:
    found = []
    for index, item in enumerate(config):
        given = {name: value for name, value in item.items() if value is not None}
        given["replaces"] = tuple(given.get("replaces", ()))
        given["wipe_fsids"] = read_fsids(given.get("wipe_fsids"))
        if "crush_location" in given:
            given["crush_location"] = {str(kind): str(name) for kind, name in given["crush_location"].items()}
        found.append(OsdEntry(index, **given))
    return found


def problems(entry: OsdEntry) -> Iterator[Finding]:
    """What is wrong with an entry by itself."""
    for option in ("device", "db_device", "wal_device"):
        if (path := getattr(entry, option)) is not None and not identifiers.DEVICE.fullmatch(path):
            yield expected(identifiers.DEVICE_MEANING, path).finding.inside(option)
    buckets = {f"crush_location.{kind}": name for kind, name in (entry.crush_location or {}).items()}
    for option, name in {"device_class": entry.device_class, **buckets}.items():
        if name is not None and not identifiers.CRUSH.fullmatch(name):
            yield expected(identifiers.CRUSH_MEANING, name).finding.inside(option)
    for fsid in entry.wipe_fsids:
        if not _FSID.fullmatch(fsid):
            yield expected("the FSID of a Ceph cluster", fsid).finding.inside("wipe_fsids")
    for kind in ("db", "wal"):
        size, device = getattr(entry, f"{kind}_size"), getattr(entry, f"{kind}_device")
        if size is not None and not device:
            yield Finding(f"{kind}_size", f"only valid with {kind}_device")
        if size is not None and size < SMALLEST[kind]:
            yield Finding(f"{kind}_size", f"expected {SMALLEST[kind]:g} GiB or more, found {size:g}")
    if entry.osds_per_device is not None and entry.osds_per_device < 1:
        yield Finding("osds_per_device", f"expected 1 or more, found {entry.osds_per_device}")
    if entry.count > 1 and entry.db_devices():
        names = " or ".join(f"{kind}_device" for kind, _device, _size in entry.db_devices())
        yield Finding("osds_per_device", f"cannot be combined with {names}")
    if entry.db_device and entry.db_device == entry.wal_device:
        yield Finding("wal_device", "same disk as db_device", "Leave it out: the DB device holds the WAL by default")
