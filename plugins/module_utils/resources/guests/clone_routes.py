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
from .. import storage_types
from . import formats
from .active_storages import ActiveStorages
from .hardware import media
from .slots import Entry, given, is_unlimited


@dataclass
class Original:
    """The guest to copy. C(disks) and C(cloud_init) are storages by slot, C(isos) volumes by slot.

    C(devices): slots with hardware of its node. C(unlimited): slots without a size limit. C(linkable): False if Proxmox says
    that it cannot have linked clones.
    """

    node: str
    template: bool
    disks: dict[str, str] = field(default_factory=dict)
    cloud_init: dict[str, str] = field(default_factory=dict)
    isos: dict[str, str] = field(default_factory=dict)
    devices: list[str] = field(default_factory=list)
    unlimited: list[str] = field(default_factory=list)
    # slots with a directory or device of its node
    paths: list[str] = field(default_factory=list)
    linkable: bool = True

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
        found.paths = [slot for slot, entry in volumes.items() if entry.get("source", "").startswith("/")]
        found.unlimited = [slot for slot in found.disks if is_unlimited(volumes[slot])]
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
        if self.wanted.get("full") or not self.original.template or not self._linkable:
            return True
        return self.target != self.original.node and bool(self._local(self.original.disks.values()))

    @property
    def _linkable(self) -> bool:
        return self.original.linkable and all(self.kind in able.linked_clones for able in self._of_disks)

    @property
    def needs_original(self) -> bool:
        """Whether the clone keeps its source from being removed."""
        return not self.full and any(able.needs_base for able in self._of_disks)

    @property
    def _of_disks(self) -> list[storage_types.Abilities]:
        """Without the TPM state, which even a linked clone copies."""
        names = [name for slot, name in self.original.disks.items() if slot != "tpmstate0"]
        found = [storage_types.abilities(self._row(name)) for name in names]
        return [able for able in found if able]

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
        if self._has_qcow2_devices(self.storage) and self.original.cloud_init:
            # Proxmox cannot copy that drive to LVM as qcow2 (clone_disk in PVE/QemuServer.pm)
            return None
        return self._disk_format

    def moved_format(self, slot: str) -> str | None:
        """Return the format for a volume of a VM that moves to its storage after the migration."""
        if slot in self.original.cloud_init and self._has_qcow2_devices(self.storage):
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
        if self._moves_later and self.stranded and not self._receives_qcow2(self.storage):
            return True
        first = [self.first_storage] if self.first_storage else list(self.original.disks.values())
        return any(self._has_qcow2_devices(name) for name in self._local(first))

    @property
    def stranded(self) -> list[str]:
        """The storages of the original that the target cannot use."""
        names = set(self.original.volumes.values())
        return sorted(name for name in names if not self._usable(name, self.target))

    def obstacles(self) -> Iterator[Finding]:
        home = self.original.node
        yield from self._volume_obstacles()
        if self.target == home:
            yield from self._storage_obstacles() if self.storage else ()
            return
        for slot, volume in self.original.isos.items():
            if self._local([volume.partition(":")[0]]):
                yield Finding("clone", f"its source has the local image {volume} in {slot}", "Eject it there")
        if self.detour and self.original.devices:
            problem = f"{listed(self.original.devices)} of its source only exists on {home}"
            yield Finding("clone", problem, "Set it on the clone instead")
        if self.original.template and self._linkable and self.full and self.wanted.get("full") is False:
            yield Finding("full", f"a linked clone on a local storage cannot leave {home}", "Set full: true")
        yield from self._storage_obstacles()

    def _volume_obstacles(self) -> Iterator[Finding]:
        if self.original.paths:
            problem = f"{listed(self.original.paths)} of its source is a path of the node, which Proxmox cannot clone"
            yield Finding("clone", problem, "Set it on the clone instead")
        if self.original.template and not self._linkable and self.wanted.get("full") is False:
            names = listed(sorted(set(self.original.disks.values())))
            yield Finding("full", f"Proxmox cannot make a linked clone of its source on {names}", "Set full: true")
        if self.kind == "lxc" and self.original.unlimited and storage_types.needs_size(self._row(self.storage)):
            problem = (
                f"{listed(self.original.unlimited)} of its source has no size limit, which {self.storage} requires"
            )
            yield Finding("storage", problem, "Choose a ZFS storage")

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
        sources = self._local(self.original.volumes.values())
        return all(storage_types.migrates(storage_types.RAW, self._row(name), self._row(storage)) for name in sources)

    def _row(self, name: str | None) -> Mapping[str, Any]:
        return self.storages.get(name or "", {})

    def _receives_qcow2(self, name: str | None) -> bool:
        able = storage_types.abilities(self._row(name))
        return able is not None and storage_types.QCOW2 in able.streamed

    def _has_qcow2_devices(self, name: str | None) -> bool:
        """Return whether a storage keeps qcow2 on block devices, as LVM with volume chains does."""
        able = storage_types.abilities(self._row(name))
        return able is not None and storage_types.QCOW2 in able.formats and not self._receives_qcow2(name)

    def _local(self, names: Collection[str]) -> list[str]:
        """A storage that the same run has yet to define is not judged."""
        known = [name for name in names if name in self.storages]
        return [name for name in known if not read_bool(self.storages[name].get("shared", 0))]

    def _usable(self, name: str, node: str) -> bool:
        if node not in split_list(self.storages.get(name, {}).get("nodes") or node):
            return False
        return not self.active.only_elsewhere(node, name)
