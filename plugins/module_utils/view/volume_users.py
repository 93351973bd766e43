# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The volumes that the removal of a guest destroys, and who else needs them.

Proxmox frees every volume that the guest owns, even if another guest has attached it (destroy_vm in PVE/QemuServer.pm,
destroy_lxc_container in PVE/LXC.pm).
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass

from ..guest_config.devices import Disk, find_storage
from ..guest_config.guest import Guest
from ..guest_config.volume_id import VolumeId
from .cluster import ClusterView

DETACH_HINT = "Detach the volume there first, or reassign it to that guest"


@dataclass(frozen=True)
class VolumeUse:
    """A disk or mount point of a guest, whose node is empty if it is not chosen yet. C(location): a volume ID or a path."""

    guest: Guest
    slot: str
    location: str


@dataclass(frozen=True)
class DoomedVolumes:
    """The volume IDs of a guest that is about to be destroyed, and its node."""

    node: str
    volumes: Collection[str]

    def find_volume_at(self, view: ClusterView, location: str) -> str | None:
        """Return the volume that an ID or a path on the node leads to."""
        if location in self.volumes:
            return location
        if not location.startswith("/"):
            return None
        for volume in self.volumes:
            stored = view.storages.find_volume(self.node, volume)
            # a bind mount may be a directory inside a ZFS dataset
            if stored and stored.path and f"{location}/".startswith(f"{stored.path}/"):
                return volume
        return None

    def describe_losses(self, view: ClusterView, uses: Iterable[VolumeUse]) -> Iterator[str]:
        for use in uses:
            volume = self.find_volume_at(view, use.location)
            if not volume:
                continue
            if use.guest.node in ("", self.node) or view.storages.get(find_storage(volume)).is_shared:
                yield f"would destroy {volume}, which {use.guest.title} uses as {use.slot}"


def list_owned_volumes(view: ClusterView, guest: Guest) -> list[str]:
    """Return the volume IDs that a guest owns, including unused and pending ones."""
    config = view.guests.read_whole_config(guest)
    volumes = set()
    for section in (config.current, config.pending):
        for disk in (section.disks_with_memory_state | section.unused_disks).values():
            if _is_owned(view, guest, disk):
                volumes.add(disk.location)
    return sorted(volumes)


def _is_owned(view: ClusterView, guest: Guest, disk: Disk) -> bool:
    volume = VolumeId.parse(disk.location)
    if volume:
        return volume.owner == guest.vmid
    if not (disk.storage and disk.holds_data):
        return False
    # the plugins of other vendors have their own names for volumes
    stored = view.storages.find_volumes(guest.node, disk.storage, vmid=guest.vmid)
    return any(found.id == disk.volume for found in stored)


def list_volume_uses(view: ClusterView) -> list[VolumeUse]:
    """Return the attached and the pending disks of all guests. A remote run cannot tell."""
    uses: list[VolumeUse] = []
    if view.is_remote:
        return uses
    for vmid in sorted(view.guests.by_vmid):
        guest = view.guests.by_vmid[vmid]
        config = view.guests.read_config_file(guest)
        for section in (config.current, config.pending):
            for disk in section.disks_with_memory_state.values():
                uses.append(VolumeUse(guest, disk.slot, disk.location))
    return uses


def select_suspects(vmid: str, uses: Iterable[VolumeUse]) -> list[VolumeUse]:
    """The name and the path of a volume have the VMID of its owner. This filter saves a call for almost every guest."""
    number = re.compile(rf"(?<!\d){vmid}(?!\d)")
    return [use for use in uses if use.guest.vmid != vmid and number.search(use.location)]


def list_linked_clones(view: ClusterView, node: str, volumes: Iterable[str]) -> list[str]:
    """Return the VMIDs that keep a template from being removed or migrated (volume_is_base_and_used in PVE/Storage.pm).

    Clones on LVM-thin and Btrfs do not depend on their template. A storage that cannot be listed is left to Proxmox.
    """
    clones = set()
    for text in volumes:
        base = VolumeId.parse(text)
        if not (base and base.is_base):
            continue
        for stored in view.storages.find_volumes(node, base.storage):
            if stored.id.startswith(f"{text}/"):
                clones.add(stored.vmid)
    return sorted(clones, key=int)


def list_templates(disks: Iterable[Disk]) -> set[str]:
    """Return the VMIDs that a linked clone depends on."""
    templates = set()
    for disk in disks:
        volume = VolumeId.parse(disk.location)
        if volume and volume.template:
            templates.add(volume.template)
    return templates
