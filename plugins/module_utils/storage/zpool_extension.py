# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""More disks for a ZFS pool: further vdevs, and further disks of a mirror (zpool-add(8), zpool-attach(8)).

Neither command gets C(-f), so ZFS also checks redundancy, sector sizes and contents itself.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..ceph.osd.disks import Disk, Disks
from ..core import variables, wording
from ..core.effects import MOVES_DATA
from ..core.errors import ProxmoxError
from ..core.findings import Finding, listed
from ..hardware.disks import current_name
from ..hardware.zfs import Member, Vdev, guid, members
from ..machine.commands import Command
from ..machine.machine import Machine
from .boot_disk import MARK, BootDisk
from .file_systems import FileSystem

ADD = Command(("zpool", "add"), ("pool", "level"), rest="devices")
ATTACH = Command(("zpool", "attach"), ("pool", "old", "new"))


@dataclass(frozen=True)
class NewVdev:
    pool: FileSystem
    level: str
    devices: tuple[str, ...]

    def __str__(self) -> str:
        return f"add {listed(self.devices)} as a {self.level} vdev, which cannot be undone"

    def summary(self) -> dict[str, object]:
        what = {"action": "extend", "vdev": self.level}
        values = {"name": self.pool.name, "filesystem": "zfs", "devices": list(self.devices), **what}
        return wording.entry(
            values, "extend", f"ZFS pool {self.pool.name} by a {self.level} of {', '.join(self.devices)}"
        )

    def run(self, machine: Machine) -> None:
        devices = [current_name(machine, device) for device in self.devices]
        try:
            machine.cli.run(ADD, pool=self.pool.name, level=self.level, devices=devices, timeout=300)
        except ProxmoxError as error:
            error.message = f"{variables.name('config')}[{self.pool.name}].devices: {error.message}"
            raise


@dataclass(frozen=True)
class Attachment:
    """C(device) becomes a mirror of C(member). C(model): if the node boots from the pool."""

    pool: FileSystem
    option: str
    device: str
    disk: Disk
    member: Member
    model: BootDisk | None

    def __str__(self) -> str:
        return f"attach {self.device} as a mirror of {self.member.disk}"

    def summary(self) -> dict[str, object]:
        what = {"action": "attach", "mirrors": self.member.disk}
        values = {"name": self.pool.name, "filesystem": "zfs", "devices": [self.device], **what}
        return wording.entry(values, "attach", f"disk {self.device} to ZFS pool {self.pool.name}", [MOVES_DATA])

    def run(self, machine: Machine) -> None:
        try:
            old, device = guid(machine, self.pool.name, self.member), current_name(machine, self.device)
            new = self.model.prepare(machine, device, self.disk) if self.model else device
            machine.cli.run(ATTACH, pool=self.pool.name, old=old, new=new, timeout=300)
            if self.model:
                machine.path(MARK).unlink(missing_ok=True)
        except ProxmoxError as error:
            error.message = f"{variables.name('config')}[{self.pool.name}].{self.option}: {error.message}"
            raise


@dataclass(frozen=True)
class Extension:
    """The disks of one option. C(known): all that the pool has, by their listed names. The others are empty."""

    pool: FileSystem
    option: str
    disks: Disks
    vdevs: Sequence[Vdev]
    known: Mapping[str, Member]
    model: BootDisk | None

    def plan(self, tree: Mapping[str, Any]) -> Sequence[NewVdev | Attachment | Finding]:
        """Either steps or findings."""
        pool, devices = self.pool, self.pool.groups[self.option]
        if tree["state"] != "ONLINE" or any(one.leaving for one in members(tree)):
            state = "replacing a disk" if tree["state"] == "ONLINE" else tree["state"]
            hint = "To replace a disk, put the new one in its place. Extend the pool when it is healthy"
            return [self._refusal(f"the pool is {state}, so it cannot be extended", hint)]
        paths = [self.disks.real(device) for device in devices]
        if twice := [device for device, path in zip(devices, paths, strict=True) if paths.count(path) > 1]:
            return [self._refusal(f"{listed(twice)} are the same disk")]
        level, groups = pool.layout if self.option == "devices" else ("mirror", [devices])
        found = [one for group in groups for one in self._group(level, group)]
        if findings := [one for one in found if isinstance(one, Finding)]:
            return findings[:1]
        # zpool only adds a vdev that is as redundant as the others
        found.sort(key=lambda one: isinstance(one, NewVdev))
        if "allow_extend" not in pool.consents:
            hint = f"If that is intended, {pool.consent('allow_extend')}"
            return [self._refusal(f"the run would {' and '.join(map(str, found))}", hint)]
        return found

    def _group(self, level: str, group: tuple[str, ...]) -> Iterator[NewVdev | Attachment | Finding]:
        """All groups have the same width and each vdev has to be one, so a new vdev is like the others."""
        old = [self.known[device] for device in group if device in self.known]
        new = [device for device in group if device not in self.known]
        if not old:
            if self.model:
                yield self._refusal("the node boots from this pool, so it only takes further disks of a mirror")
            else:
                yield NewVdev(self.pool, level, group)
            return
        vdev, *_others = [one for one in self.vdevs if old[0] in one.members]
        if set(old) != set(vdev.members):
            actual = "; ".join(f"{one.level} of {listed(disk.disk for disk in one.members)}" for one in self.vdevs)
            hint = "List the disks vdev by vdev, and set raidlevel and vdevs to match"
            yield self._refusal(f"{listed(group)} would be one vdev, but the pool has {actual}", hint)
        elif vdev.level != level and (vdev.level, level) != ("single", "mirror"):
            yield self.pool.finding("raidlevel", f"the pool has a {vdev.level} vdev, which cannot become {level}")
        elif new and level != "mirror":
            hint = f"Add another {level} of {len(old)} disks, and raise vdevs" if level.startswith("raidz") else ""
            yield self._refusal(f"{listed(new)} would widen a {level} vdev, which this module does not do", hint)
        else:
            yield from (self._attachment(device, old) for device in new)

    def _attachment(self, device: str, old: Sequence[Member]) -> Attachment | Finding:
        disk = self.disks.all[self.disks.real(device)]
        if self.model and self.option != "devices":
            return self._refusal(f"the node boots from this pool, so attach {device} with 'zpool attach'")
        if self.model and (problems := list(self.model.problems(self.disks.machine, disk))):
            return self._refusal(f"the node boots from this pool, but {listed(problems)}")
        if all(disk.size < self._size(one) for one in old):
            return self._refusal(f"{device} is smaller than {old[0].disk}")
        return Attachment(self.pool, self.option, device, disk, old[0], self.model)

    def _size(self, member: Member) -> int:
        """Of its partition or disk, 0 if unknown."""
        path = self.disks.real(member.path)
        sizes = {disk.path: disk.size for disk in self.disks.all.values()}
        for disk in self.disks.all.values():
            sizes |= {one["device"]: one.get("size") or 0 for one in disk.contents if one["what"] == "partition"}
        return sizes.get(path, 0)

    def _refusal(self, problem: str, hint: str = "") -> Finding:
        return self.pool.finding(self.option, problem, hint)
