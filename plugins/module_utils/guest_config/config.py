# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The configuration of a guest, from its file or from the API (PVE/QemuServer.pm, PVE/LXC/Config.pm)."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property

from ..core.parsers import MIB
from . import devices
from .devices import Disk, Nic, Passthrough
from .startup import Startup
from .values import get_switch, get_text, split_keys

DEFAULT_MEMORY = 512
_SETTING = re.compile(r"([a-z][\w.-]*)\s*[:=]\s*(.*?)\s*")
_PENDING = ("pending", "pve:pending")


@dataclass(frozen=True)
class Section:
    """One set of settings: the current ones, the pending ones, or those of a snapshot. Devices keep their order."""

    settings: Mapping[str, str] = field(default_factory=dict)

    @classmethod
    def from_answer(cls, answer: Mapping[str, object]) -> Section:
        """Read the answer to C(GET config). The raw lines of a container are left out."""
        settings = {}
        for key, value in answer.items():
            if isinstance(value, (str, int, float)):
                settings[key] = str(value)
        return cls(settings)

    @property
    def name(self) -> str:
        return self.settings.get("name") or self.settings.get("hostname", "")

    @property
    def is_template(self) -> bool:
        return bool(get_switch(self.settings, "template"))

    @property
    def memory(self) -> int:
        """In bytes."""
        current = split_keys(self.settings.get("memory", ""), "current").get("current", "")
        if current.isdecimal():
            return int(current) * MIB
        return DEFAULT_MEMORY * MIB

    @property
    def startup(self) -> Startup:
        return Startup.read(self.settings.get("startup"))

    @property
    def lock(self) -> str:
        return self.settings.get("lock", "")

    @cached_property
    def disks(self) -> dict[str, Disk]:
        """The attached disks, drives and mount points."""
        return self._parse_disks(devices.DISK_SLOT)

    @cached_property
    def unused_disks(self) -> dict[str, Disk]:
        return self._parse_disks(devices.UNUSED_SLOT)

    @cached_property
    def disks_with_unused(self) -> dict[str, Disk]:
        return self._parse_disks(f"{devices.DISK_SLOT}|{devices.UNUSED_SLOT}")

    @cached_property
    def disks_with_memory_state(self) -> dict[str, Disk]:
        """The attached disks, and the volume with the memory of a hibernated VM."""
        return self._parse_disks(f"{devices.DISK_SLOT}|vmstate")

    @cached_property
    def nics(self) -> dict[str, Nic]:
        return self._parse_nics(devices.NIC_SLOT)

    @cached_property
    def ipconfig(self) -> dict[str, Nic]:
        return self._parse_nics(devices.IPCONFIG_SLOT)

    @cached_property
    def passthrough(self) -> dict[str, Passthrough]:
        found = {}
        for pattern, (_option, short, _mapping_type) in devices.PASSTHROUGH_SLOTS.items():
            for slot, text in self._select(pattern):
                found[slot] = Passthrough.from_keys(slot, pattern, split_keys(text, short))
        return found

    def list_data_storages(self) -> set[str]:
        """Return the storages that a migration has to take data from. Those of CD and cloud-init drives do not count."""
        storages = set()
        for disk in self.disks_with_unused.values():
            if disk.holds_data and disk.storage:
                storages.add(disk.storage)
        return storages

    def _parse_disks(self, pattern: str) -> dict[str, Disk]:
        return {slot: Disk.from_text(slot, text) for slot, text in self._select(pattern)}

    def _parse_nics(self, pattern: str) -> dict[str, Nic]:
        return {slot: Nic.from_text(slot, text) for slot, text in self._select(pattern)}

    def _select(self, pattern: str) -> Iterator[tuple[str, str]]:
        for slot, text in self.settings.items():
            if re.fullmatch(pattern, slot):
                yield slot, text


@dataclass(frozen=True)
class GuestConfig:
    """C(pending) only has the settings that wait for a restart. Only a file tells the C(snapshots)."""

    current: Section = field(default_factory=Section)
    pending: Section = field(default_factory=Section)
    snapshots: Mapping[str, Section] = field(default_factory=dict)

    @classmethod
    def from_file(cls, text: str) -> GuestConfig:
        current: dict[str, str] = {}
        pending: dict[str, str] = {}
        snapshots = {}
        settings = current
        for line in text.split("\n"):
            title = line.strip().strip("[]")
            if line.startswith("[") and title.lower() in _PENDING:
                settings = pending
            elif line.startswith("["):
                settings = {}
                # Proxmox's own sections, such as special:cloudinit, have a colon
                if ":" not in title:
                    snapshots[title] = Section(settings)
            elif setting := _SETTING.fullmatch(line):
                settings[setting[1]] = setting[2]
        return cls(Section(current), Section(pending), snapshots)

    @classmethod
    def from_pending_rows(cls, rows: Iterable[Mapping[str, object]]) -> GuestConfig:
        """Read the answer to C(GET pending)."""
        current, pending = {}, {}
        for row in rows:
            if "value" in row:
                current[get_text(row, "key")] = get_text(row, "value")
            if "pending" in row:
                pending[get_text(row, "key")] = get_text(row, "pending")
        return cls(Section(current), Section(pending))
