# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The devices that tie a guest to nodes, the same from an item of C(vm) or C(container) and from its configuration."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ...guest_config.config import Section
from ...guest_config.devices import CLOUD_INIT_VOLUME, Nic
from ...guest_config.guest import Guest, GuestKind
from ...guest_config.needs import Needs
from ...guest_config.options import GuestOptions


@dataclass(frozen=True)
class Volume:
    """C(replicable): whether a replication job is meant to include it, which it never does with an ISO image."""

    slot: str
    storage: str
    replicable: bool
    is_image: bool = False


@dataclass(frozen=True)
class Equipment:
    guest: GuestOptions | Section

    def list_needs(self, vmid: str, kind: GuestKind) -> Needs:
        if isinstance(self.guest, Section):
            return Needs.of_config(Guest(vmid, kind, ""), self.guest)
        return Needs.of_options(Guest(vmid, kind, ""), self.guest)

    def list_nics(self) -> list[Nic]:
        return [self.guest.nics[slot] for slot in sorted(self.guest.nics)]

    def list_volumes(self) -> Iterator[Volume]:
        """Leave out cloud-init drives, which Proxmox generates again on any node."""
        if isinstance(self.guest, GuestOptions) and self.guest.storage:
            yield Volume("its cloned disks", self.guest.storage, replicable=True)
        for slot in sorted(self.guest.disks):
            disk = self.guest.disks[slot]
            if disk.needed_storage and not (disk.is_cloud_init or CLOUD_INIT_VOLUME.search(disk.location)):
                is_image = disk.is_cd_drive or ":iso/" in disk.location
                yield Volume(slot, disk.needed_storage, disk.replicate and not is_image, is_image)

    def list_slots_of_the_node(self) -> Iterator[str]:
        """Yield the slots with a path or a device that only one node is known to have."""
        for slot, disk in sorted(self.guest.disks.items()):
            if disk.location.startswith("/") and not disk.shared:
                yield slot
        for slot, device in sorted(self.guest.passthrough.items()):
            if device.has_bus_address:
                yield slot
