# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The new replication jobs that Proxmox refuses (create in PVE/API2/ReplicationConfig.pm), or that could never run."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ...api.connection import Api
from ...core import awaited
from ...core.changes import Change
from ...core.errors import ApiError, ConnectionLost
from ...core.findings import Finding
from ...guests.options import parse_options
from ...guests.storages import Storage as StorageSettings
from ...guests.volume_id import VolumeId
from ...view.cluster import ClusterView
from ..backups.saved import Saved
from ..cluster import Guest
from ..relations.equipment import Equipment
from ..storage import Storage
from .copies import replicated

_HINT = "Only volumes on ZFS can be replicated"


def findings(api: Api, new_jobs: Sequence[Change], targets: Mapping[str, str]) -> Iterator[Finding]:
    """A guest that the same run has yet to change is only refused for what holds before and after that.

    C(targets): those that the jobs get, by ID.
    """
    if not new_jobs:
        return
    view = ClusterView(api)
    storages = {name: one for name, one in view.storages.items() if name not in api.expected(Storage)}
    for change in new_jobs:
        vmid = change.key.partition("-")[0]
        versions = []
        if vmid in view.guests:
            versions.append(_read_volumes(view, vmid))
        if vmid in api.expected(Guest):
            versions.append(_predict_volumes(api, vmid))
        problems = [list(_list_problems(vmid, volumes, storages)) for volumes in versions]
        for problem in problems[0] if problems else ():
            if problem in problems[-1]:
                yield change.finding("", *problem)
        if versions and targets[change.key] in view.nodes and not change.to_set.get("disable"):
            lasting = {
                slot: place for slot, place in (versions[0] or {}).items() if place == (versions[-1] or {}).get(slot)
            }
            yield from _check_target(api, change, targets[change.key], lasting, storages)


def _check_target(
    api: Api, change: Change, target: str, volumes: Mapping[str, str], storages: Mapping[str, StorageSettings]
) -> Iterator[Finding]:
    """Proxmox takes a job whose target lacks a storage, and it then fails each time."""
    for slot, place in volumes.items():
        storage = storages.get(place)
        if not storage or storage.is_shared or storage.breaks_replication or storage.is_defined_for(target):
            continue
        if not (api.memory and api.memory.repairs):
            problem = f"the job would fail, because {target} lacks the storage of {slot} on {place}"
            hint = f"Create the pool on {target} and add it to nodes of the storage, or choose another target"
            yield change.finding("target", problem, hint, pending=True, awaits=awaited.phases("storage"))


def predict_node(api: Api, vmid: str) -> str:
    """Return the node on which the same run would create a guest, if that is known."""
    return str(api.forecast.guests.get(vmid, {}).get("node") or "") if api.forecast else ""


def _read_volumes(view: ClusterView, vmid: str) -> dict[str, str] | None:
    """Return by slot the storage or path of each volume that a job would copy, or None if the guest cannot be read."""
    if view.is_offline(view.guests[vmid].node):
        return None
    try:
        settings = view.read_config(view.guests[vmid], current=True).settings
    except (ApiError, ConnectionLost):
        return None
    guest, volumes = Saved.of(view.guests[vmid].kind.type, settings), {}
    for one in guest.volumes:
        if one.source.startswith("/") and not one.cdrom and "replicate=0" not in settings[one.slot].split(","):
            volumes[one.slot] = one.source
    for slot, text in sorted(replicated(guest).items()):
        volume = VolumeId.parse(text)
        if volume and volume.owner == vmid:
            volumes[slot] = volume.storage
    # a snapshot may hold further volumes
    return volumes if volumes or "parent" not in settings else None


def _predict_volumes(api: Api, vmid: str) -> dict[str, str] | None:
    """Return the same for the guest as the run will leave it. A copy brings volumes that its item does not tell."""
    item = api.forecast.guests.get(vmid) if api.forecast else None
    guest = parse_options(item or {})
    if item is None or guest.is_copy:
        return None
    return {volume.slot: volume.storage for volume in Equipment(guest).list_volumes() if volume.replicable}


def _list_problems(
    vmid: str, volumes: Mapping[str, str] | None, storages: Mapping[str, StorageSettings]
) -> Iterator[tuple[str, str]]:
    if volumes is None:
        return
    for slot, place in volumes.items():
        if place.startswith("/"):
            yield (
                f"{slot} of guest {vmid} is the path {place}, which cannot be replicated",
                "Set replicate: false for it",
            )
        elif place in storages and storages[place].breaks_replication:
            yield f"{slot} of guest {vmid} is on {place}", f"{_HINT}. Move it there, or set replicate: false for it"
    if all(place in storages and storages[place].is_shared for place in volumes.values()):
        yield f"guest {vmid} has no local volume to replicate", f"{_HINT}, and shared ones need no replica"
