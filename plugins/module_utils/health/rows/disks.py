# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""File systems, disks and pools of one machine."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ...definitions.mismatches import Mismatch
from ..check import OFTEN, SELDOM, Consumer, Context, Fault, Faults, Quiet, Rows, Severity, Unknown, typed
from .storages import RELIEF_PERCENT

if TYPE_CHECKING:
    from ...machine.answer import NodeInfo

ROWS = Rows()
MISMATCH = "mismatch"


@dataclass
class FileSystem:
    path: str
    size: int
    free: int
    free_inodes: int | None
    read_only: bool


@dataclass
class Disk:
    """C(damage): what hardware/smart.py has found. C(silent): it has no SMART data, or sleeps."""

    path: str
    failing: bool = False
    damage: Sequence[str] = ()
    silent: bool = False

    @property
    def names(self) -> dict[str, str]:
        return {"disk": self.path.rpartition("/")[2]}


@dataclass
class ThinPool:
    pool: str
    data_percent: float
    metadata_percent: float


@dataclass
class PoolDisk:
    disk: str
    state: str
    errors: int
    reason: str | None


@dataclass
class ZfsPool:
    """C(disks) is None if only the state was read. A disk that is being replaced is not listed."""

    pool: str
    state: str
    errors: str | None = None
    disks: list[PoolDisk] | None = None
    spares: Sequence[PoolDisk] = ()


@dataclass
class BootPool:
    """C(partitions): how many boot partitions exist. C(missing): the UUIDs of those that are listed, but gone."""

    pool: str
    disks: Sequence[str]
    partitions: int
    missing: Sequence[str]


def readings(found: NodeInfo) -> Iterator[Disk | ThinPool | ZfsPool]:
    """Yield the readings in the part C(disks) of node_info, or in any of its keys."""
    for path in found.get("failing_disks", ()):
        yield Disk(path, failing=True)
    for path, damage in found.get("damaged_disks", {}).items():
        yield Disk(path, damage=damage)
    for path in found.get("silent_disks", ()):
        yield Disk(path, silent=True)
    for thin_pool in found.get("thin_pools", ()):
        yield typed(ThinPool, thin_pool)
    for one in found.get("zfs", ()):
        pool = typed(ZfsPool, one)
        if one.get("disks") is not None:
            pool.disks = [typed(PoolDisk, disk) for disk in one["disks"]]
        pool.spares = [typed(PoolDisk, disk) for disk in one.get("spares", ())]
        yield pool


@ROWS.add(
    "filesystem/{node}/{name}",
    FileSystem,
    title="`/` (named `root`), `/var` or `/boot` is read-only, out of inodes, or more than {limit}% full",
    advice="Free some space, or look for disk errors in 'journalctl -k'",
    severity=Severity.CRITICAL,
    limit=99,
)
def filesystem(reading: FileSystem, context: Context) -> Faults:
    names = {"name": reading.path.strip("/") or "root"}
    is_full = 100 * (reading.size - reading.free) > context.check.limit * reading.size
    if reading.read_only:
        yield Fault(f"file system {reading.path} is read-only", names)
    elif is_full or reading.free_inodes == 0:
        yield Fault(f"file system {reading.path} is full", names)


@ROWS.add(
    "smart/{node}/{disk}",
    Disk,
    title="SMART predicts the failure of a disk",
    advice="Replace the disk",
    severity=Severity.CRITICAL,
    rounds=SELDOM,
)
def smart(reading: Disk, context: Context) -> Faults:
    if reading.silent:
        yield Unknown(reading.names)
    elif reading.failing:
        yield Fault(f"SMART predicts the failure of {reading.path}", reading.names, context.check.advice)


@ROWS.add(
    "disk/{node}/{disk}",
    Disk,
    title="A disk is worn or damaged, by the default limits of the [acceptance tests](accept.md)",
    advice="Plan its replacement",
    severity=Severity.WARNING,
    rounds=SELDOM,
)
def damaged(reading: Disk, _context: Context) -> Faults:
    if reading.silent or reading.failing:
        yield Unknown(reading.names)
    elif reading.damage:
        yield Fault(f"disk {reading.path}: {', '.join(reading.damage)}", reading.names)


@ROWS.add(
    "thin-pool/{node}/{pool}/{part}",
    ThinPool,
    title="The `data` or `metadata` of an LVM-thin pool is {limit}% full",
    advice="Extend the pool. Guests get I/O errors when it is full",
    severity=Severity.CRITICAL,
    limit=90,
    rounds=OFTEN,
)
def thin_pool(reading: ThinPool, context: Context) -> Faults:
    for part, used, hint in (
        ("data", reading.data_percent, "Delete or move disks of guests, or extend it (lvextend)"),
        ("metadata", reading.metadata_percent, f"Extend it (lvextend --poolmetadatasize +1G {reading.pool})"),
    ):
        names, limit = {"pool": reading.pool, "part": part}, context.check.limit
        if context.is_open(names):
            limit -= RELIEF_PERCENT
        if used >= limit:
            text = f"{part} of the LVM-thin pool {reading.pool} is {used:.0f}% full"
            yield Fault(text, names, hint)


@ROWS.add(
    "zfs/{node}/{pool}/{part}",
    ZfsPool,
    title="A ZFS pool has a faulty disk, errors in its `data`, or a bad `state`. A failed hot spare is only a warning",
    advice="Check 'zpool status -v'",
    severity=Severity.CRITICAL,
    rounds=OFTEN,
)
def zfs(reading: ZfsPool, context: Context) -> Faults:
    """States from zpoolconcepts(7)."""
    pool = reading.pool
    found = []

    def add(part: str, text: str, hint: str, severity: Severity | None = None) -> None:
        names = {"pool": pool, "part": part.rpartition("/")[2]}
        found.append(Fault(f"ZFS pool {pool}: {text}", names, hint, severity=severity))

    for one in reading.disks or ():
        if one.state != "ONLINE":
            text = f"{one.disk} is {one.state}"
            if one.reason:
                text += f" ({one.reason})"
            add(one.disk, text, "To replace it, put the new disk in its place in pve_storage_local")
        elif one.errors:
            hint = f"Check its cable and SMART data, then run 'zpool clear {pool}'"
            add(one.disk, f"{one.disk} had {one.errors} errors", hint)
    if reading.errors:
        hint = f"Restore the files that 'zpool status -v {pool}' lists, then scrub the pool"
        add("data", reading.errors.partition(",")[0], hint)
    # a pool without a failed disk is degraded while a new disk does not have all data
    is_resilvering = reading.state == "DEGRADED" and reading.disks is not None
    is_explained = bool(found) or is_resilvering
    # a bad state that the watch has sent does not end because its cause has become known
    was_sent = context.is_open({"pool": pool, "part": "state"})
    if reading.state != "ONLINE" and (was_sent or not is_explained):
        add("state", f"state {reading.state}", f"Check 'zpool status {pool}'")
    for one in reading.spares:
        if one.state not in ("AVAIL", "INUSE", "ONLINE"):
            hint = "Take it out with 'zpool remove', and add a new one"
            add(one.disk, f"the hot spare {one.disk} is {one.state}", hint, Severity.WARNING)
    yield from found


@ROWS.add(
    "boot/{node}",
    BootPool,
    title="The ZFS pool that a machine boots from has more disks than there are boot partitions",
    advice="Follow 'Changing a failed bootable device' in the manual of Proxmox VE. See 'proxmox-boot-tool status'",
    severity=Severity.WARNING,
    rounds=SELDOM,
    quiet=Quiet.RUN,
)
def boot(reading: BootPool, context: Context) -> Faults:
    if reading.partitions >= len(reading.disks):
        return
    text = f"only {reading.partitions} of the {len(reading.disks)} disks of ZFS pool {reading.pool} can boot"
    hint = context.check.advice
    if reading.missing:
        text += f", because the boot partition {', '.join(reading.missing)} no longer exists"
        hint += ", and finish with 'proxmox-boot-tool clean'"
    yield Fault(text, hint=hint)


@ROWS.add(
    f"{MISMATCH}/{{node}}/{{name}}/{{option}}",
    Mismatch,
    title="A pool, file system or OSD lacks a setting of the inventory that only its creation can apply",
    advice="Correct the inventory, or replace the pool or OSD",
    left_out={
        Consumer.WATCH: "The monitor does not know the inventory",
        Consumer.REPORT: "Only verify.yml and site.yml compare the disks",
    },
)
def mismatch(reading: Mismatch, _context: Context) -> Faults:
    yield Fault(reading.problem, {"name": reading.subject, "option": reading.option}, reading.hint)
