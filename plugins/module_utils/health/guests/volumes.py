# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The volumes that the guests of this node name, compared with what its storages have (volume_list in PVE/Storage.pm)."""

from __future__ import annotations

import os
import re
from collections import defaultdict
from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from pathlib import Path

from ...core.errors import ProxmoxError
from ...core.timed_calls import TimedCalls
from ...guest_config.devices import Disk
from ...guest_config.guest import CONTAINER, VM, Guest
from ...guest_config.storages import Storage
from ...guest_config.volume_id import VolumeId
from ...machine import hangs
from ..rows.machine import Unread
from ..rows.volumes import Lost, LostMedium
from .needs import describe_storage
from .survey import Survey

LISTING_SECONDS = 15.0
# The storages that keep the volumes of guests as files below images/VMID
_DIRECTORIES = ("dir", "nfs", "cifs", "glusterfs")
_SUFFIXES = (".raw", ".qcow2", ".vmdk", ".subvol")
# Channel, ID and LUN. They may differ between nodes, and Proxmox ignores them (filesystem_path in ISCSIPlugin.pm).
_SCSI_ADDRESS = re.compile(r"^\d+\.\d+\.\d+\.")


def split_volume(volume: str) -> list[str]:
    """Return the names that a storage must list for a volume ID: the base of a linked clone, and the volume itself."""
    name = volume.partition(":")[2]
    parsed = VolumeId.parse(volume)
    if not (parsed and parsed.template):
        return [name]
    parts = name.split("/")
    middle = len(parts) // 2
    return ["/".join(parts[:middle]), "/".join(parts[middle:])]


def list_files(folder: Path) -> list[str]:
    """Return the names of the volumes and ISO images of a directory storage."""
    images = (f"{file.parent.name}/{file.name}" for file in folder.glob("images/[0-9]*/*") if file.exists())
    media = (f"iso/{file.name}" for file in folder.glob("template/iso/*") if file.exists())
    return [*(name for name in images if name.endswith(_SUFFIXES)), *media]


class Contents:
    """Lists each storage at most once. C(failures): one reading for each storage that has not answered."""

    def __init__(self, survey: Survey) -> None:
        self._survey = survey
        self._names: dict[str, set[str] | None] = {}
        self._without_base: set[str] = set()
        self.failures: list[Unread] = []

    def find(self, storage: str, expected: Collection[str] = ()) -> set[str] | None:
        """Return the names of its volumes, or None if they are unknown."""
        if storage not in self._names:
            self._names[storage] = None
            try:
                if not describe_storage(self._survey, storage):
                    self._names[storage] = self._list(storage, expected)
            except (ProxmoxError, OSError) as error:
                text = f"cannot list the volumes of storage {storage}: {str(error) or 'no answer'}"
                self.failures.append(Unread(f"volumes {self._survey.node} {storage}", text, {"storage": storage}))
        return self._names[storage]

    def has(self, location: str) -> bool:
        """Return whether a volume and its base exist. C(find) must have listed their storage."""
        storage = location.partition(":")[0]
        names, needed = self._names[storage] or set(), split_volume(location)
        if self._survey.probe.definitions[storage]["type"] == "iscsi":
            device = _SCSI_ADDRESS.sub("", needed[-1])
            is_listed = any(_SCSI_ADDRESS.sub("", name) == device for name in names)
            return is_listed or self._survey.machine.lstat(f"/dev/disk/by-id/{device}") is not None
        # a configuration still names the base of a clone that has been flattened
        return names.issuperset(needed) or f"{storage}:{needed[-1]}" in self._without_base

    def _list(self, storage: str, expected: Collection[str]) -> set[str]:
        survey, definition = self._survey, self._survey.probe.definitions[storage]
        names: set[str] = set()
        if definition["type"] in _DIRECTORIES and not definition.get("content-dirs"):
            # Proxmox would run qemu-img for each file
            names.update(TimedCalls(LISTING_SECONDS).call(list_files, survey.machine.path(definition["path"])))
            if names.issuperset(expected) and (expected or not Storage(storage, definition).is_shared):
                return names
        with survey.probe.client.limited_to(LISTING_SECONDS):
            volumes = survey.view.storages.list_volumes(survey.node, storage)
        for volume in volumes:
            # the parent of a file may be a snapshot, which in turn needs the base
            if definition["type"] not in _DIRECTORIES or not volume.details.get("parent"):
                self._without_base.add(volume.id)
        return names | {split_volume(volume.id)[-1] for volume in volumes if volume.content != "backup"}


@dataclass(frozen=True)
class _Use:
    """C(has_own_volume): a linked clone only lacks its base."""

    guest: Guest
    disk: Disk
    has_own_volume: bool = False


def read(survey: Survey, contents: Contents) -> Iterator[object]:
    uses: dict[str, list[_Use]] = defaultdict(list)
    paths = []
    for guest in survey.own:
        settings = survey.settings(guest)
        for disk in settings.disks_with_memory_state.values():
            # Proxmox creates a cloud-init drive anew at each start
            if disk.is_cloud_init or (settings.is_template and not disk.volume):
                continue
            if disk.location.startswith("/"):
                paths.append(_Use(guest, disk))
            elif would_be_listed(survey, disk):
                uses[disk.needed_storage].append(_Use(guest, disk))
    missing = []
    for storage, own in uses.items():
        names = contents.find(storage, {name for use in own for name in split_volume(use.disk.location)})
        if names is None:
            yield from _unjudged(survey, own)
            continue
        for use in own:
            if not contents.has(use.disk.location):
                missing.append(replace(use, has_own_volume=split_volume(use.disk.location)[-1] in names))
    yield from _losses(survey, [*missing, *_missing_paths(survey, paths)])


def _unjudged(survey: Survey, uses: list[_Use]) -> list[Lost]:
    """Only the watch needs them, so that it does not report the end of an earlier loss."""
    if not survey.probe.is_watch:
        return []
    return [Lost(vmid) for vmid in sorted({use.guest.vmid for use in uses})]


def would_be_listed(survey: Survey, disk: Disk) -> bool:
    """A storage only lists its own types of content, and the owner of a volume decides which one that has."""
    definition = survey.probe.definitions.get(disk.needed_storage)
    if definition is None or int(definition.get("tagged_only") or 0):
        return False
    allowed = str(definition.get("content", "")).split(",")
    volume = VolumeId.parse(disk.location)
    if volume:
        owner = survey.guests.get(volume.owner)
        return (CONTAINER if owner and owner.kind is CONTAINER else VM).content in allowed
    if disk.location.startswith(f"{disk.needed_storage}:iso/"):
        return "iso" in allowed
    # the plugins of other vendors have their own names
    return definition["type"] in ("iscsi", "iscsidirect") and VM.content in allowed


def _missing_paths(survey: Survey, uses: list[_Use]) -> Iterator[_Use]:
    """Of devices and bind mounts."""
    calls = TimedCalls(hangs.MOUNT_SECONDS)
    for use in uses:
        try:
            if not calls.call(os.path.exists, survey.machine.path(use.disk.location)):
                yield use
        except TimeoutError:
            # the others may lie on the same mount
            return


def _losses(survey: Survey, missing: list[_Use]) -> Iterator[object]:
    volumes: dict[Guest, list[_Use]] = defaultdict(list)
    media: dict[str, dict[str, str]] = defaultdict(dict)
    for use in missing:
        guest = use.guest
        if is_being_changed(survey, guest):
            yield from _unjudged(survey, [use])
        elif use.disk.volume:
            volumes[guest].append(use)
        else:
            media[use.disk.location][guest.vmid] = survey.title(guest)
    for guest, lost in volumes.items():
        yield _describe_loss(survey, guest, lost)
    for location, guests in media.items():
        yield LostMedium(guests, location)


def _describe_loss(survey: Survey, guest: Guest, uses: list[_Use]) -> Lost:
    is_running = guest.status == "running"
    volume = VolumeId.parse(uses[0].disk.location)
    if volume and volume.template and all(use.has_own_volume for use in uses):
        bases = {use.disk.slot: f"{use.disk.needed_storage}:{split_volume(use.disk.location)[0]}" for use in uses}
        return Lost(guest.vmid, survey.title(guest), bases, volume.template, is_running)
    volumes = {use.disk.slot: use.disk.location for use in uses}
    return Lost(guest.vmid, survey.title(guest), volumes, is_running=is_running)


def is_being_changed(survey: Survey, guest: Guest) -> bool:
    """A task may free a volume before it takes it out of the file. Starts and backups free none."""
    if survey.has_changed(guest):
        return True
    if survey.lock(guest) not in ("", "backup") and survey.may_be_busy(guest):
        return True
    return any(task.is_working and task.action not in ("start", "dump") for task in survey.tasks_of(guest))
