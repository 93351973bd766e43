# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a migration can copy the volumes that only the guest's node has.

Proxmox finds that out in the task, after it has shut a container down (scan_local_volumes in PVE/QemuMigrate.pm, phase1 in
PVE/LXC/Migrate.pm). Its preconditions list the volumes of a VM, but do not judge them.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..core.findings import Finding, listed
from ..definitions.kinds import read_bool
from ..guest_config import storage_types
from ..guest_config.config import Section
from ..guest_config.guest import VM, Guest
from ..guest_config.storages import Storage
from ..guest_config.volume_id import VolumeId
from ..view.cluster import ClusterView
from ..view.volume_users import list_linked_clones


@dataclass
class LocalVolume:
    """C(name): its slot, if it has one. C(mirrored): QEMU copies it while the VM runs, to any type of storage."""

    name: str
    id: VolumeId
    replicate: bool
    mirrored: bool = False
    snapshots: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Transfer:
    """C(storage): where the volumes go, if not to storages of the same names."""

    view: ClusterView
    guest: Guest
    target: str
    storage: str | None

    def of_vm(self, disks: Sequence[Mapping[str, Any]]) -> Iterator[Finding]:
        """C(disks): C(local_disks) of the preconditions."""
        volumes = []
        for disk in sorted(disks, key=lambda disk: str(disk["volid"])):
            text, name = str(disk["volid"]), str(disk.get("drivename") or "a disk")
            if read_bool(disk.get("cdrom", 0)) and "cloudinit" not in text:
                hint = "Eject it, or put it on a shared storage"
                yield Finding("", f"{name} has the local image {text}", hint)
            elif text.startswith("/"):
                hint = "Add shared: true to the disk if the target has the same device"
                yield Finding("", f"{name} is the device {text} of {self.guest.node}", hint)
            elif volume := VolumeId.parse(text):
                volumes.append(_of_disk(volume, disk))
        yield from self._obstacles(volumes)

    def of_container(self) -> Iterator[Finding]:
        view, guest = self.view, self.guest
        volumes = {one.id: one for one in self._mounted(view.guests.read_config(guest))}
        if not volumes:
            return
        for name in view.guests.list_snapshots(guest):
            for one in self._mounted(view.guests.read_config(guest, snapshot=name)):
                volumes.setdefault(one.id, one).snapshots.append(name)
        yield from self._obstacles(list(volumes.values()))

    def _mounted(self, config: Section) -> Iterator[LocalVolume]:
        for slot, mount in sorted(config.disks_with_unused.items()):
            volume = VolumeId.parse(mount.location)
            if volume and self.view.storages.get(volume.storage).is_local:
                yield LocalVolume(slot, volume, replicate=mount.replicate)

    def _obstacles(self, volumes: Sequence[LocalVolume]) -> Iterator[Finding]:
        guest = self.guest
        if volumes and self.storage and not self.view.storages.get(self.storage).takes(guest.kind):
            yield Finding("storage", f"{self.storage} does not have the content type {guest.kind.content}")
            return
        yield from filter(None, map(self._obstacle, volumes))
        # a container only fails when it frees its old volumes, which replication keeps
        needed = [one.id.text for one in volumes if self.guest.kind is VM or not self._is_replicated(one)]
        if clones := list_linked_clones(self.view, guest.node, needed):
            problem = f"linked clones on {guest.node} use the volumes of {guest.title}: {listed(clones)}"
            yield Finding("", problem, "Make a full clone on the other node instead")

    def _obstacle(self, volume: LocalVolume) -> Finding | None:
        if volume.id.template:
            problem = f"{volume.name} is a linked clone on the local storage {volume.id.storage}"
            return Finding("", problem, "Back it up, and restore it on another node")
        if volume.id.owner != self.guest.vmid and "-cloudinit" not in volume.id.text:
            problem = f"{volume.name} is a local volume of guest {volume.id.owner}"
            return Finding("", problem, "Detach it first")
        if self._is_replicated(volume):
            return None
        live = self.guest.kind is VM and self.view.guests.read_status(self.guest).is_running
        if live and volume.snapshots:
            names, hint = listed(volume.snapshots), "Remove the snapshots"
            if self._is_sent(volume, snapshots=True):
                hint += ", or shut the VM down first"
            problem = (
                f"{volume.name} is on local storage and has snapshots ({names}), which live migration does not copy"
            )
            return Finding("", problem, hint)
        if live and volume.mirrored:
            return None
        return self._offline_obstacle(volume)

    def _offline_obstacle(self, volume: LocalVolume) -> Finding | None:
        if self._is_sent(volume, snapshots=bool(volume.snapshots)):
            return None
        source, target = self._get_storages(volume)
        route = f"from {source.title} to {target.title}"
        if target.name == source.name:
            route = f"on {source.title}"
        if self._is_sent(volume, snapshots=False):
            problem = f"{volume.name} has snapshots ({listed(volume.snapshots)}), which Proxmox cannot migrate {route}"
            return Finding("", problem, "Remove the snapshots")
        hint = "Move the volume with move_volumes"
        if volume.mirrored and not (volume.snapshots or volume.id.is_base):
            hint += ", or migrate the VM while it runs"
        option = "storage" if self.storage else ""
        return Finding(option, f"Proxmox cannot migrate {volume.name} ({volume.id.format}) {route}", hint)

    def _is_sent(self, volume: LocalVolume, *, snapshots: bool) -> bool:
        source, target = self._get_storages(volume)
        return storage_types.migrates(volume.id.format, source.settings, target.settings, snapshots=snapshots)

    def _is_replicated(self, volume: LocalVolume) -> bool:
        has_job = self.target in self.view.replication.list_job_targets(self.guest.vmid)
        return has_job and volume.replicate and not self.view.storages.get(volume.id.storage).breaks_replication

    def _get_storages(self, volume: LocalVolume) -> tuple[Storage, Storage]:
        """Return where a volume is, and where it goes."""
        return self.view.storages.get(volume.id.storage), self.view.storages.get(self.storage or volume.id.storage)


def _of_disk(volume: VolumeId, disk: Mapping[str, Any]) -> LocalVolume:
    name = str(disk.get("drivename") or volume.text)
    if read_bool(disk.get("cdrom", 0)):
        # the cloud-init drive
        return LocalVolume(name, volume, replicate=False)
    found = LocalVolume(name, volume, replicate=read_bool(disk.get("replicate", 1)))
    if not read_bool(disk.get("is_vmstate", 0)):
        found.snapshots = sorted(disk.get("referenced_in_snapshot") or ())
        found.mirrored = read_bool(disk.get("is_attached", 1)) and not read_bool(disk.get("is_tpmstate", 0))
    return found
