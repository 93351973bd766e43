# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The devices of a guest, the same from an item of C(vm) or C(container) and from a configuration in the API."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ...core.findings import Invalid
from ...core.kinds import parse_property_string
from ...core.resource import Item

_VOLUME = re.compile(r"(?:ide|sata|scsi|virtio|efidisk|tpmstate|mp)\d+|rootfs")
_PASSED = re.compile(r"(?:hostpci|usb)\d+")
_NETWORK = re.compile(r"net\d+")
_SINGLE = {"rootfs": "rootfs", "efidisk": "efidisk0", "tpmstate": "tpmstate0"}


@dataclass(frozen=True)
class Volume:
    """C(replicable): whether a replication job is meant to include it, which it never does with an ISO image."""

    slot: str
    storage: str
    replicable: bool


@dataclass(frozen=True)
class Equipment:
    """C(devices): entries as the modules take them, by slot. C(clone_storage): of the disks that a clone is still to get."""

    devices: Mapping[str, Item]
    clone_storage: str | None = None

    @classmethod
    def of_item(cls, item: Item) -> Equipment:
        devices = {slot: item.get(option) for option, slot in _SINGLE.items()}
        for option in ("disks", "mounts", "networks", "pci", "usb"):
            if isinstance(item.get(option), Mapping):
                devices.update(item[option])
        return cls({slot: entry for slot, entry in devices.items() if isinstance(entry, dict)}, item.get("storage"))

    @classmethod
    def of_config(cls, config: Mapping[str, object]) -> Equipment:
        devices: dict[str, Item] = {}
        for slot, text in config.items():
            with contextlib.suppress(Invalid):
                if _VOLUME.fullmatch(slot):
                    devices[slot] = parse_property_string(str(text), "file")
                elif _PASSED.fullmatch(slot) or _NETWORK.fullmatch(slot):
                    devices[slot] = parse_property_string(str(text), "host")
        return cls(devices)

    def networks(self) -> dict[str, Item]:
        return self._in(_NETWORK)

    def volumes(self) -> Iterator[Volume]:
        """Leave out cloud-init drives, which Proxmox generates again on any node."""
        if self.clone_storage:
            yield Volume("its cloned disks", self.clone_storage, replicable=True)
        for slot, entry in self._in(_VOLUME).items():
            source = _source(entry)
            if entry.get("media") == "cloudinit" or re.search(r"vm-\d+-cloudinit", source):
                continue
            if storage := entry.get("storage") or "".join(re.findall(r"^([^/:]+):", source)):
                is_image = entry.get("media") == "cdrom" or ":iso/" in source
                yield Volume(slot, storage, _is_on(entry.get("replicate", True)) and not is_image)

    def of_the_node(self) -> Iterator[str]:
        """Yield the slots with a path or a device that only one node is known to have."""
        for slot, entry in self._in(_VOLUME).items():
            if _source(entry).startswith("/") and not _is_on(entry.get("shared")):
                yield slot
        for slot, entry in self._in(_PASSED).items():
            if entry.get("host") not in (None, "spice"):
                yield slot

    def _in(self, slots: re.Pattern[str]) -> dict[str, Item]:
        return {slot: entry for slot, entry in sorted(self.devices.items()) if slots.fullmatch(slot)}


def _source(entry: Item) -> str:
    return str(entry.get("source") or entry.get("file") or entry.get("volume") or "")


def _is_on(value: object) -> bool:
    return str(value).lower() in ("1", "on", "yes", "true")
