# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Changes to ZFS pools that the APIs lack: replaced disks, and log, cache and special devices."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ..ceph.osd.disks import Disk, Disks
from ..core import variables, wording
from ..core.effects import MOVES_DATA
from ..core.errors import ProxmoxError
from ..core.findings import Finding, listed
from ..hardware.disks import current_name
from ..hardware.zfs import Member, guid, members, vdevs
from ..machine.commands import Command
from ..machine.machine import Machine
from .boot_disk import MARK, BootDisk
from .file_systems import FileSystem, unusable
from .mount_points import NODE_MOUNTS
from .zpool_extension import Attachment, Extension, NewVdev

# Options, and what C(zpool status) calls their devices
SECTIONS = {"devices": "", "log": "logs", "cache": "cache", "special": "special"}
REPLACE = Command(("zpool", "replace"), ("pool", "old", "new"))
ADD = Command(("zpool", "add"), rest="arguments")
_NO_BOOT_DISK = "the node boots from this pool, but none of its readable disks has an EFI system partition to copy"
_BY_HAND = "Follow 'Changing a failed bootable device' in the manual of Proxmox VE"


@dataclass(frozen=True)
class PoolChange:
    """C(devices) replace the disk C(old), or are added as C(option). C(model): if the node boots from the pool."""

    pool: FileSystem
    option: str
    devices: tuple[str, ...]
    old: Member | None = None
    model: BootDisk | None = None
    disk: Disk | None = None

    def summary(self) -> dict[str, Any]:
        what = {"action": "replace", "replaces": self.old.disk} if self.old else {"action": "add", "class": self.option}
        values = {"name": self.pool.name, "filesystem": "zfs", "devices": list(self.devices), **what}
        if self.old:
            return wording.entry(values, "replace", f"disk {self.old.disk} of ZFS pool {self.pool.name}", [MOVES_DATA])
        return wording.entry(values, "add", f"{self.option} device to ZFS pool {self.pool.name}")

    def run(self, machine: Machine) -> None:
        name, devices = self.pool.name, [current_name(machine, device) for device in self.devices]
        try:
            if self.old:
                old, [new] = guid(machine, name, self.old), devices
                new = self.model.prepare(machine, new, self.disk) if self.model and self.disk else new
                machine.cli.run(REPLACE, pool=name, old=old, new=new)
                if self.model:
                    machine.path(MARK).unlink(missing_ok=True)
                return
            mirror = ["mirror"] if len(self.devices) > 1 and self.option != "cache" else []
            # zpool accepts no mirror beside dRAID without it, whatever its redundancy (check_replication)
            force = ["-f"] if self.option == "special" and str(self.pool.raidlevel).startswith("draid") else []
            machine.cli.run(ADD, arguments=[*force, name, self.option, *mirror, *devices])
        except ProxmoxError as error:
            error.message = f"{variables.name('config')}[{name}].{self.option}: {error.message}"
            raise


AnyStep = PoolChange | NewVdev | Attachment  # pylint: disable=unsupported-binary-operation


def added(pool: FileSystem) -> list[AnyStep]:
    """To a new pool."""
    level, groups = pool.layout
    further = [NewVdev(pool, level, group) for group in groups[1:]] if pool.vdevs else []
    return [*further, *(PoolChange(pool, option, devices) for option, devices in pool.classes.items())]


def compare(tree: Mapping[str, Any], disks: Disks, pool: FileSystem) -> Iterator[AnyStep | Finding]:
    """What differs between a pool and its item. C(tree): see hardware/zfs.py."""
    found = [one for one in members(tree) if not one.leaving]
    model = boot_disk(tree, disks, pool)
    begun = [device for device in pool.devices if model and model.begun(disks.machine, disks.find(device))]
    for option, devices in pool.groups.items():
        own = [one for one in found if one.section == SECTIONS[option]]
        new, others, unlisted, known = _match(disks, pool, devices, own, begun) if own else (list(devices), [], [], {})
        refused = list(unusable(disks, pool, option, [device for device in new if device not in begun]))
        if refused:
            yield from refused
        elif not own or option == "cache":
            yield from [PoolChange(pool, option, tuple(new))] if new else []
            if option == "special" and "allow_extend" not in pool.consents:
                yield _special_vdev(pool, new)
        elif len(new) > len(unlisted) and pool.mounts == NODE_MOUNTS:
            yield from unusable(disks, pool, option, others)
            if unlisted:
                problem = f"the list has more disks than the pool, but lacks {listed(one.disk for one in unlisted)}"
                yield pool.finding(option, problem, "Replace disks and extend the pool in separate runs")
            elif option == "devices" and _lacks_boot_disk(tree, disks, pool):
                yield pool.finding(option, _NO_BOOT_DISK, _BY_HAND)
            elif not others:
                yield from Extension(pool, option, disks, vdevs(tree, SECTIONS[option]), known, model).plan(tree)
        else:
            # those that have failed first
            unlisted.sort(key=lambda one: one.healthy)
            yield from _replaced(tree, disks, pool, option, new, unlisted)
            if any(not one.healthy for one in unlisted[len(new) :]):
                # a degraded pool does not stop the run
                yield from (replace(one, warning=True) for one in unusable(disks, pool, option, others))
            elif len(devices) > len(own):
                # they may be meant to extend the pool
                warning = "allow_extend" not in pool.consents
                yield from (replace(one, warning=warning) for one in unusable(disks, pool, option, others))


def _special_vdev(pool: FileSystem, devices: Sequence[str]) -> Finding:
    """A backup server has no consent for extending a pool, so there the item is the order."""
    risk = "The pool is lost if that vdev fails"
    if pool.mounts != NODE_MOUNTS:
        problem = f"the run adds {listed(devices)} as a special vdev, which cannot be undone"
        return replace(pool.finding("special", problem, risk), warning=True)
    problem = f"the run would add {listed(devices)} as a special vdev, which cannot be undone"
    return pool.finding("special", problem, f"{risk}. If that is intended, {pool.consent('allow_extend')}")


def _match(
    disks: Disks, pool: FileSystem, devices: Sequence[str], own: Sequence[Member], begun: Sequence[str]
) -> tuple[list[str], list[str], list[Member], dict[str, Member]]:
    """New disks, disks that do not exist or have left the pool, disks of the pool that are not listed, and those that are."""
    new, others, rest, matched = [], [], list(own), {}
    for device in devices:
        disk = disks.find(device)
        # a dead disk may still be listed, and a new one may have its name if that is the one of a slot
        known = next((one for one in rest if disk and _holds(disks, disk, one)), None) or next(
            (one for one in rest if one.disk == device and not (disk and (disk.empty or device in begun))), None
        )
        if known:
            rest.remove(known)
            matched[device] = known
        else:
            (others if disk is None or pool.on(disk) else new).append(device)
    return new, others, rest, matched


def _holds(disks: Disks, disk: Disk, member: Member) -> bool:
    return not member.missing and disks.real(member.path) in {disk.path, *(one["device"] for one in disk.contents)}


def _readable_disks(tree: Mapping[str, Any], disks: Disks, pool: FileSystem) -> Iterator[tuple[Disk, Member]]:
    """The healthiest come first. A new disk may have the name of a failed one, but lacks the label of the pool."""
    for member in sorted(members(tree), key=lambda one: (not one.healthy, one.state != "DEGRADED")):
        for disk in disks.all.values():
            if _holds(disks, disk, member) and (member.healthy or pool.on(disk)):
                yield disk, member


def boot_disk(tree: Mapping[str, Any], disks: Disks, pool: FileSystem) -> BootDisk | None:
    """Return a disk of the pool that the node can boot from, as the model for a new one."""
    for disk, member in _readable_disks(tree, disks, pool):
        if model := BootDisk.of(disk, disks.real(member.path)):
            return model
    return None


def _lacks_boot_disk(tree: Mapping[str, Any], disks: Disks, pool: FileSystem) -> bool:
    """Return whether the node boots from the pool, and a new disk could not be made bootable."""
    is_root = re.search(rf"(?m)^{re.escape(pool.name)}(/\S+)? / zfs ", disks.machine.read("/proc/mounts") or "")
    is_on_boot_disk = any(disk.facts["boot"] for disk, _member in _readable_disks(tree, disks, pool))
    return bool(is_root or is_on_boot_disk) and boot_disk(tree, disks, pool) is None


def _replaced(
    tree: Mapping[str, Any], disks: Disks, pool: FileSystem, option: str, new: Sequence[str], old: Sequence[Member]
) -> Iterator[PoolChange | Finding]:
    model = boot_disk(tree, disks, pool)
    for device, member in zip(new, old, strict=False):
        if member.healthy and not pool.replace_healthy:
            hint = "Set replace_healthy: true to replace it"
            yield pool.finding(option, f"{device} would replace {member.disk}, which is healthy", hint)
        elif tree["state"] not in ("ONLINE", "DEGRADED"):
            hint = f"Check 'zpool status {pool.name}'"
            yield pool.finding(option, f"the pool is {tree['state']}, so no disk can be replaced", hint)
        elif problems := list(model.problems(disks.machine, disks.all[disks.real(device)])) if model else []:
            yield pool.finding(option, f"the node boots from this pool, but {listed(problems)}", _BY_HAND)
        elif option == "devices" and _lacks_boot_disk(tree, disks, pool):
            yield pool.finding(option, _NO_BOOT_DISK, _BY_HAND)
        else:
            yield PoolChange(pool, option, (device,), member, model, disks.find(device))
    for device in new[len(old) :]:
        hint = "This module replaces disks, but does not extend pools"
        yield pool.finding(option, f"{device} is not part of the pool, and all disks of the pool are listed", hint)
