# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The copies of a guest's volumes that have survived, and how old they are."""

from __future__ import annotations

import time
from collections.abc import Mapping
from dataclasses import dataclass
from math import inf

from ..backups.catalog import reason
from ..core import units
from ..core.errors import ProxmoxError
from ..guest_config.config import Section
from ..guest_config.devices import Disk
from ..guest_config.guest import Guest
from ..guest_config.volume_id import VolumeId, name_of
from ..view.replication import Job
from .datasets import Datasets
from .outage import Outage

DISK, REPLICA, BACKUP = "disk", "replica", "backup"
# For a replica of unknown age. One whose job is enabled is newer than a nightly backup, and any other may be months old.
_RECENT, _ANCIENT = 1e18, 0.0


@dataclass(frozen=True)
class Copy:
    """C(time): when its data was current. C(is_original): the guest has written to it, maybe after that time."""

    kind: str
    time: float = inf
    is_original: bool = False

    @property
    def known_time(self) -> int | None:
        return int(self.time) if _ANCIENT < self.time < _RECENT else None

    def __str__(self) -> str:
        if self.kind == DISK:
            return "its own disks"
        if self.known_time is None:
            return f"a {self.kind} of unknown age"
        name = "its old volume, last replicated at" if self.is_original else f"the {self.kind} of"
        return f"{name} {units.moment(self.time)}, {units.age(time.time() - self.time)} old"


UNKNOWN_REPLICA = Copy(REPLICA, _ANCIENT)


class Copies:
    def __init__(self, outage: Outage) -> None:
        self._outage, self._view = outage, outage.view
        self._lost = outage.request.nodes
        self._assumed = outage.request.surviving_storages if outage.request.is_rejoining else []
        self._datasets = Datasets(outage.api)

    def find(self, guest: Guest, disk: Disk, node: str, doubts: list[str]) -> Copy | None:
        """Return what a node has of a volume. C(doubts) gets the reason if it may have a copy, but cannot tell."""
        storage = self._view.storages.get(disk.storage)
        if storage.is_shared:
            return Copy(DISK)
        jobs = [job for job in self._view.replication.list_jobs(guest.vmid) if job.target == node]
        is_away = node in self._lost and not self._view.nodes.is_online(node)
        if not (storage.is_known and storage.is_enabled_on(node)):
            if storage.is_known and not is_away and (jobs or node == guest.node):
                doubts.append(f"{node} may have {disk.volume}, but that storage is not enabled there")
            return None
        is_home = node == guest.node or (node in self._lost and self._is_stranded(guest, disk, node))
        if is_away:
            return Copy(DISK) if is_home and disk.storage in self._assumed else None
        if not is_home and storage.type != "zfspool":
            return None
        try:
            if not self._has(node, disk):
                return None
        except ProxmoxError as error:
            if jobs or is_home:
                doubts.append(f"{node} may have {disk.volume}, but {reason(error)}")
            return None
        return Copy(DISK) if is_home else self._date(node, disk, jobs)

    def is_intact(self, guest: Guest, doubts: list[str]) -> bool:
        """Return whether the guest's node is known to have all of its data."""
        disks = list_data_disks(self._view.guests.read_settings(guest)).values()
        return all(self.find(guest, disk, guest.node, doubts) for disk in disks)

    def list_missing(self, guest: Guest, node: str, disks: Mapping[str, Disk]) -> list[str]:
        """Return the slots whose volumes a node does not list now, so that a restore could take their names.

        Raises ProxmoxError if a storage does not tell.
        """
        missing = []
        for slot, disk in disks.items():
            volume = VolumeId.parse(disk.volume)
            if volume and volume.owner == guest.vmid:
                listed = self._view.fresh().storages.list_volumes(node, disk.storage, vmid=guest.vmid)
                if name_of(disk.volume) not in {name_of(found.id) for found in listed}:
                    missing.append(slot)
        return missing

    def _is_stranded(self, guest: Guest, disk: Disk, lost: str) -> bool:
        """Return whether HA has moved the guest away from this volume. The original is then on the lost node.

        Proxmox has turned the job of such a guest around, but it has never run from there.
        """
        if guest.node in self._lost or self.find(guest, disk, guest.node, []):
            return False
        if lost not in self._view.replication.list_job_targets(guest.vmid):
            return True
        states = self._outage.list_jobs_on(guest.node) if self._view.nodes.is_online(guest.node) else []
        return any(str(job.vmid) == guest.vmid and job.target == lost and not job.synced for job in states)

    def _has(self, node: str, disk: Disk) -> bool:
        if not self._view.nodes.is_online(node):
            raise ProxmoxError("it is offline")
        if not self._view.storages.is_usable(node, disk.storage):
            raise ProxmoxError("that storage is inactive")
        return self._view.storages.lists_volume(node, disk.volume)

    def _date(self, node: str, disk: Disk, jobs: list[Job]) -> Copy | None:
        """A volume that no replication has written only shares its name with the guest's."""
        try:
            moment = self._datasets.find_replication_time(node, self._view.storages.get(disk.storage), disk.volume)
        except ProxmoxError:
            if not jobs:
                return None
            return Copy(REPLICA, _RECENT if any(job.enabled for job in jobs) else _ANCIENT)
        return None if moment is None else Copy(REPLICA, moment)


def list_data_disks(config: Section) -> dict[str, Disk]:
    return {slot: disk for slot, disk in config.disks.items() if disk.holds_data and disk.storage}
