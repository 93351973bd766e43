# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Brings back the storage on the disks that have survived the reinstallation of their node. Nothing here formats a disk.

Proxmox VE never forces an import (PVE/Storage/ZFSPoolPlugin.pm), and its API only writes a mount unit for a new file system.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ..ceph.osd.disks import Disk, Disks
from ..core.effects import Declared
from ..core.errors import CliError
from ..core.findings import Finding, listed, one_line
from ..guest_config.storages import Storage
from ..machine.commands import Command
from ..machine.machine import Machine
from . import btrfs, mount_unit, ownership, takeover, zpool_import
from .file_systems import FileSystem
from .mount_points import MOUNTS, NODE_MOUNTS

ACTIVATE = Command(("lvchange", "--activate", "y"), ("volume",))
# Like C(takeover.LOOK)
LIST = Command(
    ("unshare", "--mount", "sh", "-c", 'mount -t "$1" -o "$2" "$3" /mnt && ls -A /mnt', "sh"),
    ("kind", "options", "source"),
)
# What Proxmox VE creates in a directory storage (PVE/Storage/Plugin.pm, $vtype_subdirs)
DIRECTORIES = frozenset({"dump", "images", "import", "private", "snippets", "template"})
# s_last_mounted in the superblock of ext4
_LAST_MOUNTED = (1024 + 136, 64)
_PARTITIONING = ("partition", "partition_table")


@dataclass(frozen=True)
class Activate:
    pool: FileSystem

    def summary(self) -> Declared:
        return self.pool.summary("activate")

    def run(self, machine: Machine) -> None:
        machine.cli.run(ACTIVATE, volume=f"{self.pool.name}/{self.pool.name}", timeout=1800)


class Mount(takeover.Mount):
    @property
    def description(self) -> str:
        return f"Mount storage '{self.system.name}' under {NODE_MOUNTS}"

    def summary(self) -> Declared:
        return self.system.summary("mount")


class Import(zpool_import.Import):
    """Of a pool that is known to be this node's."""

    def summary(self) -> Declared:
        return self.pool.summary("import")


Step = Activate | Mount | zpool_import.Import  # pylint: disable=unsupported-binary-operation


def plan(disks: Disks, one: FileSystem, node: str, *, exists: bool) -> list[Step | Finding] | None:
    """Return None if the item needs the usual treatment: its disks are empty, in use already, or hold something else."""
    held = _holding(disks, one)
    if not held or any(disk.facts["boot"] for disk in held):
        return None
    if one.kind in ("lvm", "lvmthin"):
        # LVM finds a volume group by itself, whoever it belongs to
        return [*ownership.doubts(one, held, node)] or [*_volume_group(one, held[0], exists)]
    if exists or "force_import" in one.consents:
        return None
    if one.kind == "zfs":
        return [*ownership.doubts(one, held, node)] or [*_pool(disks, one)]
    return [*_file_system(disks, one, held, node)]


def unlisted_pools(
    disks: Disks, storages: Iterable[Storage], node: str, settled: Collection[str], named: Iterable[str] = ()
) -> Iterator[Step | Finding]:
    """The pools that are C(named) or that storages of this node use, except those in C(settled).

    One that cannot be imported is a warning.
    """
    users = dict.fromkeys(named, "a declared dataset")
    users |= {
        str(storage.settings["pool"]).partition("/")[0]: f"storage {storage.name}"
        for storage in storages
        if storage.type == "zfspool" and storage.is_enabled_on(node)
    }
    for name in sorted(users.keys() - set(settled)):
        pool = FileSystem(name, (), "zfs", None, NODE_MOUNTS)
        pool = replace(pool, devices=tuple(disk.name for disk in disks.all.values() if pool.on(disk)))
        found = plan(disks, pool, node, exists=False) or []
        if found and not disks.machine.packages(["zfsutils-linux"])["zfsutils-linux"]:
            found = [Finding("", "zfsutils-linux is not installed")]
        for entry in found:
            if isinstance(entry, Finding):
                problem = f"its ZFS pool {name} is not imported: {entry.problem}"
                yield Finding(users[name], problem, "See 'zpool import'", warning=True)
            else:
                yield entry


def _holding(disks: Disks, one: FileSystem) -> list[Disk]:
    """The listed disks that have the name and kind of the item. Proxmox VE gives ext4 and XFS no name."""
    found = [disk for group in one.groups.values() for disk in map(disks.find, group) if disk]
    if one.kind == "btrfs":
        return found if btrfs.unmounted(disks, one) else []
    if one.mounted:
        return [disk for disk in found if [entry.get("type") for entry in _signatures(disk, one)] == [one.kind]]
    return [disk for disk in found if one.on(disk)]


def _signatures(disk: Disk, one: FileSystem) -> list[dict[str, Any]]:
    """All that is on a disk, except its partitions and the mount of the item."""
    contents = [entry for entry in disk.contents if entry["what"] not in _PARTITIONING]
    return [entry for entry in contents if entry.get("places") != [one.path]]


def _pool(disks: Disks, one: FileSystem) -> Iterator[Import | Finding]:
    """The lost installation could not export it."""
    for entry in zpool_import.plan(disks, replace(one, consents=one.consents | {"force_import"})):
        yield entry if isinstance(entry, Finding) else Import(entry.pool, entry.guid)


def _volume_group(one: FileSystem, disk: Disk, exists: bool) -> Iterator[Activate | Finding]:
    """Proxmox VE activates the volumes of a guest when it starts (PVE/Storage/LVMPlugin.pm)."""
    if not exists and any(entry.get("system_id") for entry in disk.contents):
        problem = "the volume group has a system ID, so LVM ignores it until this node has that ID again"
        yield replace(one.finding("", problem, "Set system_id_source in /etc/lvm/lvm.conf"), warning=True)
    if one.kind != "lvmthin":
        return
    if one.name not in disk.volumes:
        yield one.finding("type", f"the volume group on {disk.name} has no thin pool {one.name}")
    elif not any(entry["what"] == "held" for entry in disk.contents):
        yield Activate(one)


def _file_system(disks: Disks, one: FileSystem, held: Sequence[Disk], node: str) -> Iterator[Mount | Finding]:
    entry, *_others = (entry for entry in held[0].contents if entry.get("type") == one.kind)
    uuid, place = entry.get("uuid"), disks.machine.path(one.path)
    twins = [disk.name for disk in disks.all.values() if any(part.get("uuid") == uuid for part in disk.contents)]
    # by an interrupted run, or by the user
    mounted = any(one.path in part.get("places", ()) for disk in held for part in disk.contents)
    if not uuid or len(twins) > len(held):
        problem = f"the file system is mounted by its UUID, which is not unique: {listed(twins)}"
        yield one.finding("devices", problem, "Disconnect the copy")
    elif mounted:
        yield Mount(one, entry["device"], uuid, mounted=True)
    elif place.is_mount() or mount_unit.has_files(place):
        yield one.finding("", f"{one.path} is in use, and the disk would hide its contents", "Move them away")
    elif doubts := list(ownership.doubts(one, held, node)):
        yield from doubts
    elif problem := _other_purpose(disks, one, entry["device"]):
        hint = f"If it is the right disk, mount it on {one.path}"
        yield one.finding("devices", f"the file system on {held[0].name} {problem}", hint)
    else:
        yield Mount(one, entry["device"], uuid)


def _other_purpose(disks: Disks, one: FileSystem, device: str) -> str:
    """What shows that a file system without a name is not this storage."""
    if one.kind == "btrfs":
        return ""
    if one.kind == "ext4":
        last = disks.devices.read(device, *_LAST_MOUNTED).partition(b"\0")[0].decode(errors="replace")
        # Other places say nothing, because a bind mount counts, too. A long one is cut off.
        if last.rpartition("/")[0] in (NODE_MOUNTS, MOUNTS) and last[:63] != one.path[:63]:
            return f"was last mounted on {one_line(last)}"
    try:
        options = takeover.READ_ONLY[one.kind]
        answer = disks.machine.cli.run(LIST, kind=one.kind, options=options, source=device, timeout=300)
    except CliError as error:
        return f"cannot be read: {one_line(error.stderr).rstrip('.')}"
    names = set(answer.stdout.splitlines()) - {"lost+found"}
    return "has none of the directories of a storage" if names and not names & DIRECTORIES else ""
