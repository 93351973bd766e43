# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The copies of a guest's volumes that have survived, and how old they are."""

from __future__ import annotations

import time
from collections.abc import Collection
from dataclasses import dataclass
from functools import cached_property
from math import inf

from ..api.connection import Api
from ..core import units
from ..core.errors import ProxmoxError
from ..guests.cluster_view import ClusterView, Listing
from ..guests.config import Section
from ..guests.devices import Disk
from ..guests.guest import Guest
from ..maintenance import homes
from ..resources.backups.catalog import reason
from ..resources.replication import runs
from ..resources.replication.job_state import Job
from .datasets import Datasets

DISK, REPLICA, BACKUP = "disk", "replica", "backup"
# For a replica of unknown age. One whose job is enabled is newer than a nightly backup, and any other may be months old.
_RECENT, _ANCIENT = 1e18, 0.0


@dataclass(frozen=True)
class Copy:
    """C(time): when its data was current."""

    kind: str
    time: float = inf

    @property
    def known_time(self) -> int | None:
        return int(self.time) if _ANCIENT < self.time < _RECENT else None

    def __str__(self) -> str:
        if self.kind == DISK:
            return "its own disks"
        if self.known_time is None:
            return f"a {self.kind} of unknown age"
        return f"the {self.kind} of {units.moment(self.time)}, {units.age(time.time() - self.time)} old"


class Copies:
    """C(lost): the nodes that are recovered from. C(assumed): storages that such a node is expected to get back."""

    def __init__(self, api: Api, view: ClusterView, lost: Collection[str], assumed: Collection[str] = ()) -> None:
        self._api, self._view, self._lost, self._assumed = api, view, lost, assumed
        self._datasets = Datasets(api)

    @cached_property
    def jobs(self) -> list[Job]:
        return [Job.of(row) for row in self._api.get(runs.PATH)]

    def find(self, guest: Guest, disk: Disk, node: str, doubts: list[str]) -> Copy | None:
        """Return what a node has of a volume. C(doubts) gets the reason if it may have a copy, but cannot tell."""
        storage = self._view.get_storage(disk.storage)
        if storage.is_shared:
            return Copy(DISK)
        if not (storage.is_known and storage.is_enabled_on(node)):
            return None
        jobs = [job for job in self.jobs if str(job.vmid) == guest.vmid and job.target == node]
        is_home = node == guest.node or (node in self._lost and not jobs and self._is_stranded(guest, disk))
        if node in self._lost and not self._view.is_online(node):
            return Copy(DISK) if is_home and disk.storage in self._assumed else None
        if not is_home and storage.settings.get("type") != "zfspool":
            return None
        try:
            if not self._has(node, disk):
                return None
        except ProxmoxError as error:
            if jobs or is_home:
                doubts.append(f"{node} may have {disk.volume}, but {reason(error)}")
            return None
        return Copy(DISK) if is_home else self._date(node, disk, jobs)

    def is_intact(self, guest: Guest, config: Section) -> bool:
        """Return whether the guest's node is known to have all of its data."""
        return all(self.find(guest, disk, guest.node, []) for disk in list_data_disks(config).values())

    def _is_stranded(self, guest: Guest, disk: Disk) -> bool:
        """Return whether HA has moved the guest away from this volume. The original is then on the lost node."""
        return guest.node not in self._lost and self.find(guest, disk, guest.node, []) is None

    def _has(self, node: str, disk: Disk) -> bool:
        if not self._view.is_online(node):
            raise ProxmoxError("it is offline")
        if not homes.has_storage(self._view, node, disk.storage):
            raise ProxmoxError("that storage is inactive")
        listed = self._view.listings.get(Listing(node, disk.storage)) or ()
        return any(disk.volume.rpartition("/")[2] == volume.id.rpartition("/")[2] for volume in listed)

    def _date(self, node: str, disk: Disk, jobs: Collection[Job]) -> Copy | None:
        """A volume that no replication has written only shares its name with the guest's."""
        try:
            moment = self._datasets.find_replication_time(node, self._view.get_storage(disk.storage), disk.volume)
        except ProxmoxError:
            if not jobs:
                return None
            return Copy(REPLICA, _RECENT if any(job.enabled for job in jobs) else _ANCIENT)
        return None if moment is None else Copy(REPLICA, moment)


def list_data_disks(config: Section) -> dict[str, Disk]:
    return {slot: disk for slot, disk in config.disks.items() if disk.holds_data and disk.storage}
