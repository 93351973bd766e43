# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes over the disks of a datastore that have survived the reinstallation of their backup server.

The API can only format. The units are those that it writes for a new file system or pool (src/api2/node/disks/directory.rs and
zfs.rs). Nothing is written to a disk before a datastore has been seen on it.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass, replace

from ..ceph.osd.disks import Disk, Disks
from ..core import wording
from ..core.effects import Declared
from ..core.errors import CliError, NotInstalled
from ..core.findings import Finding, listed
from ..hardware.disks import is_on_san
from ..machine.commands import SYSTEMCTL, Command
from ..machine.files import write
from ..machine.machine import Machine
from . import zpool_import
from .file_systems import FileSystem
from .mount_points import MOUNTS

UNITS = "/etc/systemd/system"
# A read-only mount would still replay the journal
READ_ONLY = {"ext4": "ro,noload", "xfs": "ro,norecovery,nouuid", "zfs": "ro,zfsutil"}
# In a mount namespace of its own, so that no mount remains after a kill. Only a datastore has .chunks (chunk_store.rs).
_LOOK = 'mount -t "$1" -o "$2" "$3" /mnt && { find /mnt -maxdepth 3 -type d -name .chunks -print -quit || true; }'
LOOK = Command(("unshare", "--mount", "sh", "-c", _LOOK, "sh"), ("kind", "options", "source"))
MOUNT = Command(("mount", "-t"), ("kind", "device", "path"))
UNIT_NAME = Command(("systemd-escape", "--path", "--suffix=mount"), ("path",))
# -t: the name is temporary, so that the server does not take the pool for one of its own
PEEK = ("-f", "-N", "-o", "readonly=on", "-o", "cachefile=none", "-t")
DATASETS = Command(("zfs", "list", "-H", "-r", "-t", "filesystem", "-o", "name,mountpoint"), ("pool",))
# 1: it is not imported
EXPORT = Command(("zpool", "export"), ("pool",), ok=(0, 1))
_NEVER_WIPES = "This module never wipes a disk"
_UNIT = """[Unit]
Description={description}

[Install]
WantedBy=multi-user.target

[Mount]
What=/dev/disk/by-uuid/{uuid}
Where={path}
Type={kind}
Options=defaults
"""


@dataclass(frozen=True)
class Mount:
    """C(mounted): by a run that was interrupted."""

    system: FileSystem
    device: str
    uuid: str
    mounted: bool = False

    @property
    def description(self) -> str:
        return f"Mount datastore '{self.system.name}' under '{self.system.path}'"

    def summary(self) -> dict[str, object]:
        return _taken_over(self.system)

    def run(self, machine: Machine) -> None:
        """The unit comes last, because with it the server lists the file system as complete."""
        one, unit = self.system, _unit(machine, self.system)
        link = machine.path(_link(unit))
        link.parent.mkdir(parents=True, exist_ok=True)
        if not link.is_symlink():
            link.symlink_to(f"{UNITS}/{unit}")
        if not self.mounted:
            machine.path(one.path).mkdir(parents=True, exist_ok=True)
            machine.cli.run(MOUNT, kind=one.kind, device=self.device, path=one.path, timeout=1800)
        text = _UNIT.format(description=self.description, path=one.path, uuid=self.uuid, kind=one.kind)
        write(machine.path(f"{UNITS}/{unit}"), text, 0o644)
        machine.cli.run(SYSTEMCTL, verb="daemon-reload")


class Import(zpool_import.Import):
    def summary(self) -> dict[str, object]:
        return _taken_over(self.pool)


def candidate(disks: Disks, one: FileSystem) -> bool:
    """Whether the disks hold just a file system or pool that the server may have created before it was reinstalled."""
    found = [disk for disk in map(disks.find, one.devices) if disk]
    if one.mounts != MOUNTS or one.kind == "zfs":
        return one.mounts == MOUNTS and any(map(one.on, found))
    kinds = [
        entry for disk in found for entry in disk.contents if entry["what"] not in ("partition", "partition_table")
    ]
    if [entry["what"] for entry in kinds] == ["filesystem", "mounted"] and kinds[1]["places"] == [one.path]:
        return disks.machine.path(_link(_unit(disks.machine, one))).is_symlink()
    return [entry["what"] for entry in kinds] == ["filesystem"] and kinds[0].get("type") in ("ext4", "xfs")


def plan(disks: Disks, one: FileSystem) -> Iterator[Mount | Import | Finding]:
    """For a C(candidate)."""
    found = [disk for disk in map(disks.find, one.devices) if disk]
    place = disks.machine.path(one.path)
    resumed = one.kind != "zfs" and one.on(found[0])
    if shared := [disk.name for disk in found if is_on_san(disk.facts)]:
        problem = f"{listed(shared)} is not empty, and another host may use this LUN"
        yield one.finding("devices", problem, "If none does, move it to pbs_server_mounts and set reuse_datastore")
    elif not resumed and place.is_dir() and (place.is_mount() or any(place.iterdir())):
        yield one.finding("", f"{one.path} is in use, and the disk would hide its contents", "Move them away")
    else:
        try:
            yield from _pool(disks, one) if one.kind == "zfs" else _file_system(disks, one, found[0], resumed)
        except CliError as error:
            problem = f"{listed(one.devices)} is not empty, and cannot be read: {' '.join(error.stderr.split())}"
            yield one.finding("devices", problem.rstrip("."), _NEVER_WIPES)


def _file_system(disks: Disks, one: FileSystem, disk: Disk, resumed: bool) -> Iterator[Mount | Finding]:
    (entry,) = (entry for entry in disk.contents if entry["what"] == "filesystem")
    uuid = entry.get("uuid")
    twins = [other.name for other in disks.all.values() if any(part.get("uuid") == uuid for part in other.contents)]
    if not resumed and not _has_datastore(disks.machine, entry["type"], entry["device"]):
        problem = f"{one.devices[0]} is not empty: {disk.description()}, without a datastore"
        yield one.finding("devices", problem, _NEVER_WIPES)
    elif entry["type"] != one.kind:
        problem = f"{one.devices[0]} has a datastore on {entry['type']}, not on {one.kind}"
        yield one.finding("filesystem", problem, f"To take it over, set filesystem: {entry['type']}")
    elif not uuid or len(twins) > 1:
        problem = f"the file system is mounted by its UUID, which is not unique: {listed(twins)}"
        yield one.finding("devices", problem, "Disconnect the copy")
    else:
        yield Mount(one, entry["device"], uuid, resumed)


def _pool(disks: Disks, one: FileSystem) -> Iterator[Import | Finding]:
    """The lost installation could not export the pool, and no other host can reach local disks."""
    forced = replace(one, consents=frozenset({"force_import"}))
    # an interrupted run may have left it imported, which hides it from the search
    with contextlib.suppress(NotInstalled):
        disks.machine.cli.run(EXPORT, pool=_temporary(one), timeout=300)
    for entry in zpool_import.plan(disks, forced):
        if isinstance(entry, Finding):
            yield entry
        else:
            yield _refusal(disks.machine, one, entry.guid) or Import(forced, entry.guid)


def _refusal(machine: Machine, one: FileSystem, guid: str) -> Finding | None:
    name = _temporary(one)
    try:
        machine.cli.run(zpool_import.IMPORT, arguments=[*PEEK, guid, name], timeout=1800)
    except NotInstalled:
        # in check mode, before the server is installed
        return None
    try:
        rows = [line.split("\t") for line in machine.cli.run(DATASETS, pool=name).stdout.splitlines()]
        places = {dataset: place for dataset, place in rows if place.startswith("/")}
        if outside := [place for place in places.values() if not f"{place}/".startswith(f"{one.path}/")]:
            problem = f"the pool would be mounted on {listed(outside)}, outside of {one.path}"
            return one.finding("devices", problem, "Import it yourself")
        if not any(_has_datastore(machine, "zfs", dataset) for dataset in places):
            problem = f"{listed(one.devices)} is not empty: ZFS pool {one.name}, without a datastore"
            return one.finding("devices", problem, _NEVER_WIPES)
        return None
    finally:
        machine.cli.run(EXPORT, pool=name, timeout=300)


def _has_datastore(machine: Machine, kind: str, source: str) -> bool:
    return bool(machine.cli.run(LOOK, kind=kind, options=READ_ONLY[kind], source=source, timeout=300).stdout.strip())


def _temporary(one: FileSystem) -> str:
    return f"baremetal-inspect-{one.name}"


def _unit(machine: Machine, one: FileSystem) -> str:
    return machine.cli.run(UNIT_NAME, path=one.path).stdout.strip()


def _link(unit: str) -> str:
    return f"{UNITS}/multi-user.target.wants/{unit}"


def _taken_over(system: FileSystem) -> Declared:
    subject = f"the datastore in {system.path} with its backups, on {', '.join(system.devices)}"
    return wording.entry({**system.details(), "action": "take over"}, "take over", subject)
