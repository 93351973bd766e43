# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The configuration of a guest, as a file or a backup has it.

Backups add C(#qmdump#map) for each disk of a VM that they hold (assemble in PVE/VZDump/QemuServer.pm).
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property

from ..core.findings import Invalid
from ..core.parsers import read_bytes
from ..guest_config.config import GuestConfig, Section
from ..guest_config.devices import Disk
from ..guest_config.values import get_switch, split_keys

_MAPPED = re.compile(r"(?m)^#qmdump#map:([^:\s]+):[^:\s]+:([^:\s]*):")
# Begins the notes of a copy that only exists for a test
COPY_NOTE = "Temporary copy of baremetal.proxmox"


def _count_bytes(disk: Disk) -> int:
    try:
        return read_bytes(disk.size or 0)
    except Invalid:
        return 0


@dataclass(frozen=True)
class Volume:
    """C(source): volume ID or path. C(storage): empty for a path. C(held): whether the backup has its data.

    C(path): of a mount point in its container. C(backup): its setting of that name, if it has one.
    """

    slot: str
    source: str
    storage: str
    size: int
    held: bool
    cdrom: bool
    path: str = ""
    backup: bool | None = None

    def __str__(self) -> str:
        return f"{self.slot} ({self.path})" if self.path else self.slot

    @property
    def cloud_init(self) -> bool:
        return bool(re.search(r"[:/]vm-\d+-cloudinit", self.source))


@dataclass(frozen=True)
class Saved:
    """C(type): V(qemu) or V(lxc)."""

    type: str
    text: str

    @classmethod
    def of(cls, kind: str, settings: Mapping[str, object]) -> Saved:
        """Of a configuration as the API returns it. Notes and raw LXC lines are left out."""
        plain = {key: str(value) for key, value in settings.items() if isinstance(value, (str, int))}
        return cls(kind, "".join(f"{key}: {value}\n" for key, value in plain.items() if "\n" not in value))

    @property
    def lines(self) -> list[str]:
        """Without snapshots and pending changes."""
        return [line for line in re.split(r"(?m)^\[", self.text, maxsplit=1)[0].split("\n") if line.strip()]

    @cached_property
    def config(self) -> Section:
        return GuestConfig.from_file(self.text).current

    @property
    def settings(self) -> Mapping[str, str]:
        return self.config.settings

    @property
    def name(self) -> str:
        return self.config.name

    def differs(self, other: Saved) -> str | None:
        """Return the sign that a guest of the same name is another one. A restore keeps these marks, a new guest gets its own."""
        own_marks, other_marks = self._list_marks(), other._list_marks()
        if not (own_marks and other_marks) or own_marks & other_marks:
            return None
        return "another SMBIOS UUID" if self.type == "qemu" else "other MAC addresses"

    def shares_marks(self, other: Saved) -> bool:
        """Return whether a guest of another name is the same one."""
        return bool(self._list_marks() & other._list_marks())

    def _list_marks(self) -> set[str]:
        if self.type == "qemu":
            marks = [split_keys(self.settings.get("smbios1", "")).get("uuid", "")]
        else:
            marks = [nic.mac_address for nic in self.config.nics.values()]
        return {mark.lower() for mark in marks if mark}

    def on(self, setting: str) -> bool:
        return bool(get_switch(self.settings, setting))

    @property
    def memory(self) -> int:
        """In bytes."""
        return self.config.memory

    @property
    def is_copy(self) -> bool:
        return f"#{COPY_NOTE}" in self.text

    @property
    def volumes(self) -> list[Volume]:
        return list(self._volumes())

    def _volumes(self) -> Iterator[Volume]:
        mapped = dict(_MAPPED.findall(self.text))
        for slot, disk in sorted(self.config.disks.items()):
            storage = disk.needed_storage
            held = slot in mapped or (self.type == "lxc" and (slot == "rootfs" or bool(disk.backup)))
            if self.type == "qemu" and held and not storage:
                # a whole disk of the node comes back as a volume, and Proxmox chooses this storage for it
                storage = "local"
            held = held and bool(storage)
            yield Volume(
                slot,
                disk.location,
                storage,
                _count_bytes(disk),
                held,
                not disk.holds_data,
                disk.mount_path,
                disk.backup,
            )

    @property
    def allocated(self) -> list[Volume]:
        """What a restore creates. The mount points of a container also come back if they were not backed up, but empty."""
        return [one for one in self.volumes if one.storage and (self.type == "lxc" or one.held or one.cloud_init)]

    @property
    def left_out(self) -> list[Volume]:
        """Volumes whose data is not in the backup."""
        own = (one for one in self.volumes if one.storage and not (one.held or one.cdrom or one.cloud_init))
        return list(own)
