# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Partitions and boot loader for a new disk of the ZFS pool that a node boots from (pve-docs, local-zfs.adoc)."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from ..ceph.osd.disks import Disk
from ..hardware import firmware
from ..machine.commands import Command
from ..machine.files import write
from ..machine.machine import MARKS, Machine

COPY_PARTITIONS = Command(("sgdisk",), ("copy", "source"))
NEW_IDENTITIES = Command(("sgdisk", "--randomize-guids"), ("disk",))
SETTLE = Command(("udevadm", "settle"), ("partition",))
BOOT_TOOL = Command(("proxmox-boot-tool",), ("verb",), rest="arguments")
# Names the disk that was empty when its partitions were begun, until it is in the pool
MARK = f"{MARKS}/boot_disk"


@dataclass(frozen=True)
class BootDisk:
    """A disk that the node can boot from. C(pool) and C(esp): numbers of its partitions."""

    disk: Disk
    pool: int
    esp: int

    @classmethod
    def of(cls, disk: Disk, partition: str) -> BootDisk | None:
        """C(partition): the device that belongs to the pool. None if the node does not boot from this disk."""
        parts = {one["device"]: one for one in disk.contents if one["what"] == "partition"}
        esp = next((one["number"] for one in parts.values() if one["type"] == "EFI system"), None)
        return cls(disk, parts[partition]["number"], esp) if disk.facts["boot"] and esp and partition in parts else None

    def problems(self, machine: Machine, new: Disk) -> Iterator[str]:
        if not firmware.proxmox_boot_uuids(machine):
            yield "proxmox-boot-tool does not manage the boot loader of this node"
        if new.size < self.disk.size:
            yield f"{new.name} is smaller than {self.disk.name}"
        if new.facts["sector"] != self.disk.facts["sector"]:
            yield f"{new.name} has another sector size than {self.disk.name}"

    def begun(self, machine: Machine, new: Disk | None) -> bool:
        """Whether all that a disk holds comes from an interrupted C(prepare)."""
        name, _space, traits = (machine.read(MARK) or "").partition(" ")
        if new is None or new.empty is None or not new.is_named(name) or traits != _traits(new):
            return False
        rest = [one for one in new.contents if one["what"] not in ("partition_table", "partition")]
        return _layout(new) <= _layout(self.disk) and rest == self._formatted(new)

    def _formatted(self, new: Disk) -> list[dict[str, Any]]:
        """The file system on the ESP."""
        esp = {one["device"] for one in new.contents if one["what"] == "partition" and one["number"] == self.esp}
        return [one for one in new.contents if one["device"] in esp and one.get("type") == "vfat"]

    def prepare(self, machine: Machine, new: str, disk: Disk) -> str:
        """Makes an empty disk bootable. Returns the partition for the pool."""
        cli = machine.cli
        machine.path(MARKS).mkdir(parents=True, exist_ok=True)
        write(machine.path(MARK), f"{disk.name} {_traits(disk)}", 0o600)
        cli.run(COPY_PARTITIONS, copy=f"--replicate={new}", source=self.disk.path)
        cli.run(NEW_IDENTITIES, disk=new)
        esp, pool = f"{new}-part{self.esp}", f"{new}-part{self.pool}"
        for partition in (esp, pool):
            cli.run(SETTLE, partition=f"--exit-if-exists={partition}", timeout=180)
        if not self._formatted(disk):
            cli.run(BOOT_TOOL, verb="format", arguments=[esp])
        # before init, because it would also forget a new partition that udev has not linked yet
        cli.run(BOOT_TOOL, verb="clean", arguments=[])
        mode = ["grub"] if firmware.boot(machine)["loader"] == "grub" else []
        # copies all kernels
        cli.run(BOOT_TOOL, verb="init", arguments=[esp, *mode], timeout=600)
        return pool


def _traits(disk: Disk) -> str:
    return f"{disk.facts.get('serial')} {disk.size}"


def _layout(disk: Disk) -> set[tuple[int, str, int | None]]:
    return {(one["number"], one["type"], one.get("size")) for one in disk.contents if one["what"] == "partition"}
