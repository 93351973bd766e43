# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Volumes that no guest names. They are often the only copy of something, so they are only listed."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cached_property

from ...guest_config.guest import CONTAINER, VM, Guest
from ...guest_config.storages import Storage
from ...guest_config.volume_id import VolumeId
from ..rows.volumes import Orphans
from .survey import Survey
from .volumes import Contents, split_volume

# In a volume chain, such a file is the base of a live disk (parse_name_dir in PVE/Storage/Plugin.pm)
_SNAPSHOT_FILE = re.compile(r"\d+/snap-.*\.qcow2")
_MENTION = re.compile(r"([A-Za-z][\w.-]*):([^\s,:=]+)")


def read(survey: Survey, contents: Contents) -> Iterator[Orphans]:
    users = _Users(survey)
    for name, definition in survey.probe.definitions.items():
        storage = Storage(name, definition)
        if not (storage.takes(VM) or storage.takes(CONTAINER)) or not storage.is_enabled_on(survey.node):
            continue
        if storage.is_shared and survey.node != min(filter(storage.is_enabled_on, survey.probe.online_nodes)):
            continue
        listed = sorted(contents.find(name) or ())
        volumes = (VolumeId.parse(f"{name}:{volume}") for volume in listed if not _SNAPSHOT_FILE.fullmatch(volume))
        if left := [volume.text for volume in volumes if volume and not users.need(volume, storage)]:
            yield Orphans(name, storage.is_shared, left)


class _Users:
    """Finds out who needs a volume, with the cheapest question first."""

    def __init__(self, survey: Survey) -> None:
        self._survey = survey
        self._places = {name: Storage(name, definition).place for name, definition in survey.probe.definitions.items()}
        self._mentions: dict[str, set[tuple[object, str]]] = {}

    def need(self, volume: VolumeId, storage: Storage) -> bool:
        survey = self._survey
        wanted = (self._places[volume.storage], volume.text.partition(":")[2])
        owner = survey.guests.get(volume.owner)
        if owner and wanted in self._mentioned_by(owner):
            if storage.is_shared or owner.node == survey.node or owner.vmid in self._replicated_here:
                return True
        elif wanted in (self._mentioned_anywhere if storage.is_shared else self._mentioned_here):
            return True
        return survey.view.replication.is_kept(survey.node, volume.text) or self._is_in_transit(volume.owner, owner)

    def _is_in_transit(self, vmid: str, owner: Guest | None) -> bool:
        """A migration, a restore, a clone and a backup with fleecing create volumes before a file names them."""
        survey = self._survey
        if owner and (survey.has_changed(owner) or not survey.text(owner)):
            return True
        lock, kind = (survey.lock(owner), owner.kind) if owner else ("create", None)
        working = (*(task for task in survey.tasks if task.is_working), *survey.working_elsewhere)
        return any(vmid in task.vmids or task.may_hold(lock, kind) for task in working)

    def _mentioned_by(self, guest: Guest) -> set[tuple[object, str]]:
        """In any section, which includes snapshots and pending changes."""
        if guest.vmid not in self._mentions:
            self._mentions[guest.vmid] = {
                (self._places[storage], split_volume(f"{storage}:{name}")[-1])
                for storage, name in _MENTION.findall(self._survey.text(guest))
                if storage in self._places
            }
        return self._mentions[guest.vmid]

    @cached_property
    def _mentioned_here(self) -> set[tuple[object, str]]:
        return {one for guest in self._survey.own for one in self._mentioned_by(guest)}

    @cached_property
    def _mentioned_anywhere(self) -> set[tuple[object, str]]:
        return {one for guest in self._survey.guests.values() for one in self._mentioned_by(guest)}

    @cached_property
    def _replicated_here(self) -> set[str]:
        """After a failover, a job still has the guest's old node as its source."""
        return {
            str(job.vmid) for job in self._survey.view.replication.jobs if self._survey.node in (job.target, job.source)
        }
