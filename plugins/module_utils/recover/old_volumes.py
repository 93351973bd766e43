# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The volumes that guests have left behind on a node."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from ..backups.catalog import reason
from ..control.volumes import advise_freeing, free
from ..core import wording
from ..core.effects import Declared
from ..core.errors import ProxmoxError
from ..guest_config.devices import CLOUD_INIT_VOLUME
from ..guest_config.guest import Guest
from ..guest_config.storages import Storage, StoredVolume
from ..guest_config.volume_id import VolumeId, name_of
from .datasets import Datasets, choose_kept_name
from .ledger import Ledger
from .outage import Outage


class OldVolumes:
    def __init__(self, outage: Outage, ledger: Ledger, node: str) -> None:
        self._outage, self._view, self._ledger, self._node = outage, outage.view, ledger, node
        self._datasets = Datasets(outage.api)

    def set_aside(self, guest: Guest) -> None:
        """Put them out of the reach of the guest's replication jobs. Raises ProxmoxError."""
        for storage, volume in list(self._list_left_behind(guest)):
            if storage.type == "zfspool":
                volume = self._set_dataset_aside(storage, volume)
            self._ledger.kept.setdefault(self._node, []).append(volume)

    def _set_dataset_aside(self, storage: Storage, volume: str) -> str:
        """Return its new ID. A busy dataset refuses the rename, and then still has its snapshots."""
        parsed = VolumeId.parse(volume)
        if parsed and parsed.is_base:
            return volume
        snapshots = self._datasets.list_replication_snapshots(self._node, storage, volume)
        if kept := choose_kept_name(volume):
            rename = partial(self._datasets.rename, self._node, storage, volume, kept)
            self._ledger.make(self._describe("set aside", volume), rename)
            volume = kept
        if snapshots:
            remove = partial(self._datasets.remove_snapshots, self._node, storage, volume, snapshots)
            self._ledger.make(self._describe("remove the replication snapshots of", volume), remove)
        return volume

    def free_cloud_init_drives(self) -> None:
        """A migration to the node needs their fixed names (PVE/QemuMigrate.pm). Proxmox writes such a drive at each start."""
        for guest in self._outage.guests.values():
            for disk in self._view.guests.read_settings(guest).disks.values():
                storage = self._view.storages.get(disk.storage)
                if disk.is_cloud_init and storage.is_local and self._view.storages.is_usable(self._node, disk.storage):
                    self._free_cloud_init_drive(guest, storage, disk.volume)

    def _free_cloud_init_drive(self, guest: Guest, storage: Storage, volume: str) -> None:
        if self._is_in_use(storage, volume) or self._outage.is_being_changed(guest):
            return
        try:
            if any(found.id == volume for found in self._list_volumes(storage, guest)):
                self._ledger.make(self._describe("free", volume), partial(free, self._outage.api, self._node, volume))
        except ProxmoxError as error:
            problem = f"{guest.title} may not migrate to {self._node}, because {volume} stays there: {reason(error)}"
            self._ledger.warn(problem, advise_freeing(self._view, self._node, [volume], "To remove it,"))

    def _describe(self, action: str, volume: str) -> Declared:
        values = {"action": action, "item": volume, "node": self._node}
        return wording.entry(values, action, f"{volume} on {self._node}")

    def _list_volumes(self, storage: Storage, guest: Guest) -> list[StoredVolume]:
        volumes = self._view.storages.list_volumes(self._node, storage.name, guest.kind.content)
        return [volume for volume in volumes if volume.vmid == guest.vmid]

    def _list_left_behind(self, guest: Guest) -> Iterator[tuple[Storage, str]]:
        """Two storages may show the same volume. It is listed once, under the storage that the guest uses."""
        used = self._view.guests.read_settings(guest).list_data_storages()
        places = set()
        for storage in sorted(self._view.storages.by_name.values(), key=lambda storage: storage.name not in used):
            if not (storage.is_local and storage.takes(guest.kind) and storage.is_defined_for(self._node)):
                continue
            if not self._view.storages.is_usable(self._node, storage.name):
                if storage.name in used:
                    raise ProxmoxError(f"the storage {storage.name} is inactive")
                continue
            if storage.place in places:
                continue
            places.add(storage.place)
            for volume in self._list_volumes(storage, guest):
                if not (CLOUD_INIT_VOLUME.search(volume.id) or self._is_in_use(storage, volume.id)):
                    yield storage, volume.id

    def _is_in_use(self, storage: Storage, volume: str) -> bool:
        """Return whether a guest of the node names the volume, on any storage with the same place, or by its path."""
        aliases = [other.name for other in self._view.storages.by_name.values() if other.place == storage.place]
        names = [f"{alias}:{volume.partition(':')[2]}" for alias in aliases]
        if pool := storage.settings.get("pool"):
            names.append(f"/{pool}/{name_of(volume)}")
        for resident in self._outage.guests.values():
            if resident.node == self._node and any(
                _mentions(self._view.guests.read_file(resident), name) for name in names
            ):
                return True
        return False


def _mentions(config: str, volume: str) -> bool:
    return any(f"{volume}{end}" in f"{config}\n" for end in (",", "\n", "/"))
