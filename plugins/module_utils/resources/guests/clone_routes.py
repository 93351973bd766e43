# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How a clone gets to its node (clone_vm in PVE/API2/Qemu.pm and PVE/API2/LXC.pm, PVE/QemuMigrate.pm).

Proxmox only clones to another node if all storages are shared. Any other clone takes a detour: it is made beside its source, and
migrated while it is off. That copies local volumes as they are, so it cannot take a linked clone or convert to or from ZFS.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ...core.findings import Finding, listed
from ...core.kinds import read_bool, split_list
from ...core.resource import Item
from . import formats
from .active_storages import ActiveStorages
from .hardware import media
from .slots import Entry, given


@dataclass
class Original:
    """The guest to copy. C(disks) and C(cloud_init) are storages by slot, C(isos) volumes by slot.

    C(devices): slots with hardware of its node.
    """

    node: str
    template: bool
    disks: dict[str, str] = field(default_factory=dict)
    cloud_init: dict[str, str] = field(default_factory=dict)
    isos: dict[str, str] = field(default_factory=dict)
    devices: list[str] = field(default_factory=list)

    @classmethod
    def of(cls, node: str, values: Item, volumes: Mapping[str, Entry]) -> Original:
        """Read an item of the module, whose C(volumes) are given by slot."""
        found = cls(node, bool(values.get("template")))
        for slot, entry in volumes.items():
            if re.match(r"[^/:]+:", entry.get("file", "")):
                found.isos[slot] = entry["file"]
            elif entry.get("file", "none") != "none":
                found.devices.append(slot)
            elif "storage" in entry and media(entry) == "cloudinit":
                found.cloud_init[slot] = entry["storage"]
            elif "storage" in entry:
                found.disks[slot] = entry["storage"]
        for slot, entry in (given(values.get("pci")) | given(values.get("usb"))).items():
            if entry.get("host", "spice") != "spice":
                found.devices.append(slot)
        for name, value in values.items():
            if re.fullmatch(r"(serial|parallel)\d", name) and value not in (None, "socket"):
                found.devices.append(name)
        return found

    @property
    def volumes(self) -> dict[str, str]:
        return self.disks | self.cloud_init


@dataclass(frozen=True)
class Route:
    """C(kind): V(qemu) or V(lxc). C(wanted): the options of the clone. C(storages): the rows of C(/storage) by name."""

    kind: str
    original: Original
    wanted: Item
    storages: Mapping[str, Mapping[str, Any]]
    active: ActiveStorages

    @property
    def target(self) -> str:
        return str(self.wanted.get("node") or self.original.node)

    @property
    def full(self) -> bool:
        if self.wanted.get("full") or not self.original.template:
            return True
        return self.target != self.original.node and bool(self._local(self.original.disks.values()))

    @property
    def storage(self) -> str | None:
        """Where the volumes end up. None for the storages of the original."""
        return self.wanted.get("storage") if self.full else None

    @property
    def detour(self) -> bool:
        if self.target == self.original.node:
            return False
        involved = list(self.original.volumes.values())
        if self.storage and self.kind == "lxc":
            involved = [self.storage]
        elif self.storage:
            involved.append(self.storage)
        return bool(self._local(involved) or self._moves_later)

    @property
    def first_storage(self) -> str | None:
        """The storage for the call that clones."""
        return None if self._moves_later else self.storage

    @property
    def first_format(self) -> str | None:
        """The format for the call that clones a VM, which applies to all its volumes."""
        if self._travels_raw:
            return "raw"
        if self._type(self.storage or "") == "lvm" and self.original.cloud_init:
            # Proxmox cannot copy that drive to LVM as qcow2 (clone_disk in PVE/QemuServer.pm)
            return None
        return self._disk_format

    def moved_format(self, slot: str) -> str | None:
        """Return the format for a volume of a VM that moves to its storage after the migration."""
        if slot in self.original.cloud_init and self._type(self.storage or "") == "lvm":
            return "raw"
        return self._disk_format

    @property
    def _disk_format(self) -> str | None:
        stated = {disk["format"] for disk in given(self.wanted.get("disks")).values() if "format" in disk}
        if not self.storage or len(stated) > 1:
            return None
        if stated:
            return str(stated.pop())
        return formats.preferred(self.storages.get(self.storage, {}))

    @property
    def _travels_raw(self) -> bool:
        """A migration copies qcow2 only from one directory to another."""
        if not (self.detour and self.full):
            return False
        if self._moves_later and self.stranded and self._type(self.storage or "") != "dir":
            return True
        first = [self.first_storage] if self.first_storage else list(self.original.disks.values())
        return any(self._type(name) == "lvm" for name in self._local(first))

    @property
    def stranded(self) -> list[str]:
        """The storages of the original that the target cannot use."""
        names = set(self.original.volumes.values())
        return sorted(name for name in names if not self._usable(name, self.target))

    def obstacles(self) -> Iterator[Finding]:
        home = self.original.node
        if self.target == home:
            yield from self._storage_obstacles() if self.storage else ()
            return
        for slot, volume in self.original.isos.items():
            if self._local([volume.partition(":")[0]]):
                yield Finding("clone", f"its source has the local image {volume} in {slot}", "Eject it there")
        if self.detour and self.original.devices:
            problem = f"{listed(self.original.devices)} of its source only exists on {home}"
            yield Finding("clone", problem, "Set it on the clone instead")
        if self.original.template and self.full and self.wanted.get("full") is False:
            yield Finding("full", f"a linked clone on a local storage cannot leave {home}", "Set full: true")
        yield from self._storage_obstacles()

    def _storage_obstacles(self) -> Iterator[Finding]:
        if not self.storage:
            if self.stranded:
                problem = f"storage {listed(self.stranded)} of its source is not available on {self.target}"
                yield Finding("node", problem, "Set full: true and storage")
        elif not self._usable(self.storage, self.target):
            yield Finding("storage", f"{self.storage} is not available on {self.target}")
        elif self._moves_later and self.stranded and not self._migrates_to(self.storage):
            problem = f"Proxmox cannot copy from {listed(self.stranded)} to {self.storage} on {self.target}"
            yield Finding("storage", problem, "Put its source on a storage that both nodes have")

    @property
    def _moves_later(self) -> bool:
        if not self.storage or self.target == self.original.node:
            return False
        return not self._usable(self.storage, self.original.node)

    def _migrates_to(self, storage: str) -> bool:
        if self._local(self.stranded) != self.stranded:
            return False
        on_zfs = {self._type(name) == "zfspool" for name in (storage, *self._local(self.original.volumes.values()))}
        return len(on_zfs) == 1

    def _type(self, name: str) -> str | None:
        return self.storages.get(name, {}).get("type")

    def _local(self, names: Collection[str]) -> list[str]:
        """A storage that the same run has yet to define is not judged."""
        known = [name for name in names if name in self.storages]
        return [name for name in known if not read_bool(self.storages[name].get("shared", 0))]

    def _usable(self, name: str, node: str) -> bool:
        if node not in split_list(self.storages.get(name, {}).get("nodes") or node):
            return False
        return not self.active.only_elsewhere(node, name)
