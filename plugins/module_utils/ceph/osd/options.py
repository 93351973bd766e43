# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Options of C(ceph_osd): their declaration, and the checks that need no disk."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Literal

from ...core import identifiers
from ...core.findings import Finding, expected
from ...definitions.mismatches import MismatchOptions
from ...definitions.option import option

GIB = 1 << 30
# as in PVE/API2/Ceph/OSD.pm
SMALLEST = {"db": 1.0, "wal": 0.5}
_FSID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")


@dataclass(frozen=True, kw_only=True)
class OsdDisk:
    device: str = option(type="path")
    """Whole disk, by a persistent name such as C(/dev/disk/by-id/…) or C(/dev/disk/by-path/…)."""
    db_device: str | None = option(None, type="path")
    """Disk for the database (DB) of the OSD. Several OSDs can share it. It must be empty or hold only DBs and WALs of this
    Ceph cluster. It is only wiped if it belongs to a cluster in O(config[].wipe_fsids).

    Cannot be changed once the OSD exists."""
    db_size: float | None = None
    """Size of the DB in GiB. The default is Ceph's C(bluestore_block_db_size), or else 10 % of the OSD."""
    wal_device: str | None = option(None, type="path")
    """Disk for the write-ahead log (WAL), as O(config[].db_device). By default, the WAL is stored with the DB."""
    wal_size: float | None = None
    """Size of the WAL in GiB. The default is Ceph's C(bluestore_block_wal_size), or else 1 % of the OSD."""
    device_class: str | None = None
    """CRUSH device class, such as V(hdd), V(ssd) or V(nvme). Detected by Ceph unless set.

    Also changes the class of existing OSDs."""
    encrypted: bool = False
    """Whether the OSD is encrypted. Cannot be changed once the OSD exists."""
    osds_per_device: int | None = None
    """Number of OSDs on the disk. Cannot be combined with O(config[].db_device) or O(config[].wal_device)."""
    crush_location: dict[str, str] | None = option(None, read_entry=lambda _kind, name: str(name))
    """Location in the CRUSH tree, such as V({rack: r1}) or V({root: fast}). Bucket types that are not given stay.

    Types above C(host) move the node with all its OSDs. Missing buckets are created.

    A C(host) other than this node moves only the OSD, permanently. It can only be combined with C(root)."""
    wipe: bool = False
    """Consent to wipe this disk, effective only together with O(allow_wipe). Without effect on an OSD of this cluster."""
    wipe_fsids: list[str] = option([], read=lambda fsid: str(fsid).strip().lower(), added="0.7.0")
    """FSIDs of other Ceph clusters whose data on the disks of this entry is given up, including its DB and WAL devices.

    Effective only together with O(config[].wipe) and O(allow_wipe). The FSID of this cluster is refused."""
    replaces: list[int] = option([])
    """Numbers of dead OSDs of this node that the new OSD replaces. They are removed first, provided that they are down, their
    data disks are gone, and all placement groups are active without them.

    Their DBs and WALs are removed from other disks. Those of other OSDs on the same disks stay.

    Without effect if the disk already has its OSD."""


@dataclass(frozen=True, kw_only=True)
class OsdOptions(MismatchOptions):
    config: list[OsdDisk] = option([], origin="pve_ceph_osds")
    """Disks, each with its OSDs."""
    state: Literal["present", "absent", "gathered"] = "present"
    """V(present) creates missing OSDs, starts stopped ones, and sets device class and CRUSH location.

    V(absent) drains and removes the OSDs on the listed disks and in O(osds).

    V(gathered) changes nothing and returns the OSDs of the node as O(config) takes them."""
    allow_wipe: bool = False
    """Consent of the run to wipe the disks with O(config[].wipe=true)."""
    osds: list[int] = option([])
    """With O(state=absent), numbers of dead OSDs of this node whose data disks are gone. Their DBs and WALs are removed from
    other disks. Name other OSDs by their disk."""
    cleanup: bool = False
    """With O(state=absent), whether the disks of the removed OSDs are wiped for other uses. This also applies to a disk whose
    OSD an interrupted run has removed already.

    Without it, the volumes of the OSD stay, but Proxmox overwrites the beginning of their contents."""
    force: list[int] = option([])
    """Numbers of OSDs to remove even if Ceph does not call it safe. Data may be lost."""
    timeout: int = 300
    """Time limit in seconds for OSDs to come up and in, and for other tasks on the disks of the node to finish."""
    start_failed: bool = True
    """Start OSDs whose systemd unit has failed, and wait for all OSDs.

    If V(false), only warn about them. A stopped OSD is still started, and gets a warning if it is not up within a minute."""
    take_back_from: str | None = option(None, added="0.6.0")
    """The name of this node, if it has been reinstalled. The OSDs on its disks start with their numbers and their data, and
    are marked in if Ceph has marked them out by itself.

    Refuses an OSD that ran on another host. No disk is wiped, despite O(allow_wipe)."""
    drain_timeout: int = 3600
    """Time limit in seconds until Ceph calls each of the removed OSDs safe to destroy, and all placement groups are clean."""


@dataclass(frozen=True, kw_only=True)
class OsdEntry(OsdDisk):
    """A disk with its position in C(config)."""

    index: int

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


def entries(config: Sequence[OsdDisk]) -> list[OsdEntry]:
    return [OsdEntry(index=index, **vars(disk)) for index, disk in enumerate(config)]


def problems(entry: OsdEntry) -> Iterator[Finding]:
    """What is wrong with an entry by itself."""
    for key in ("device", "db_device", "wal_device"):
        if (path := getattr(entry, key)) is not None and not identifiers.DEVICE.fullmatch(path):
            yield expected(identifiers.DEVICE_MEANING, path).finding.inside(key)
    buckets = {f"crush_location.{kind}": name for kind, name in (entry.crush_location or {}).items()}
    for key, name in {"device_class": entry.device_class, **buckets}.items():
        if name is not None and not identifiers.CRUSH.fullmatch(name):
            yield expected(identifiers.CRUSH_MEANING, name).finding.inside(key)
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
