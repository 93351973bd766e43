# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The volumes that a rebuilt guest gets, and whether its node has room for them."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from http import HTTPStatus

from ...core import units
from ...core.errors import ApiError
from ...core.findings import Finding
from ...guest_config.devices import Disk, find_storage
from ...guest_config.options import GuestOptions
from ...guest_config.storages import FreeSpace, NodeStorage
from ...guest_config.values import get_number, get_table
from ...view.cluster import ClusterView
from ..options.slot_choice import find_actual_slots
from ..planning.clone_route import CloneRoute
from ..planning.plan import GuestPlan
from ..slots import is_rounded, number_of_bytes, read_size
from .journal import Rebuild


@dataclass
class NewVolume:
    """Sizes are in bytes, and 0 if unknown. C(original): the size of its source. C(data): what that takes at least."""

    storage: str
    size: int = 0
    original: int = 0
    data: int = 0
    is_linked: bool = False
    is_replicated: bool = True
    # why its image cannot be read
    error: str = ""


def list_new_volumes(plan: GuestPlan, source: GuestOptions, view: ClusterView) -> dict[str, NewVolume]:
    """Return the volumes by the options that describe them. C(source): that of a clone, if it can be read."""
    volumes = _list_imported_volumes(plan, view)
    if source.node:
        volumes = _list_cloned_volumes(CloneRoute(plan.kind, source, plan.wanted, view))
    copied = set(volumes)
    actual_slots = find_actual_slots(plan.wanted, source)
    for slot, disk in plan.wanted.disks.items():
        option = f"disks.{actual_slots.get(slot)}"
        if option not in copied:
            option = disk.option
        if option not in volumes and disk.storage:
            volumes[option] = _measure_image(view, plan.wanted.node, disk)
        if option not in volumes or disk.is_firmware_state:
            continue
        volume = volumes[option]
        volume.size = _count_bytes(disk)
        volume.is_replicated &= is_replicated(disk)
        if f"{disk.option}.size" in plan.wanted.create_only:
            # a larger source meets a default size
            volume.size = max(volume.size, volume.original)
    return volumes


def is_replicated(disk: Disk) -> bool:
    return disk.holds_data and disk.replicate


def _count_bytes(disk: Disk) -> int:
    return number_of_bytes(disk.size or "0G")


def _list_cloned_volumes(route: CloneRoute) -> dict[str, NewVolume]:
    volumes = {}
    for slot, disk in route.source.disks.items():
        if slot in route.volume_storages:
            volume = NewVolume(route.find_final_storage(slot), original=_count_bytes(disk), is_linked=not route.is_full)
            volumes[disk.option] = replace(volume, is_replicated=is_replicated(disk))
    return volumes


def _list_imported_volumes(plan: GuestPlan, view: ClusterView) -> dict[str, NewVolume]:
    volumes: dict[str, NewVolume] = {}
    source = plan.wanted.source
    if source is None:
        return volumes
    with contextlib.suppress(ApiError):
        disks = get_table(view.storages.describe_import(plan.wanted.node, source.volume), "disks")
        for slot in disks:
            storage = plan.wanted.drives.get(slot, Disk(slot)).storage or source.storage
            volumes[f"disks.{slot}"] = NewVolume(storage, original=get_number(get_table(disks, slot), "size") or 0)
    return volumes


def _measure_image(view: ClusterView, node: str, disk: Disk) -> NewVolume:
    volume, image = NewVolume(disk.storage), disk.import_from
    if not find_storage(image) or ".ova/" in image or image in view.planned.images:
        return volume
    try:
        stored = view.storages.read_volume(node, image)
    except ApiError as error:
        if error.status == HTTPStatus.INTERNAL_SERVER_ERROR and ":import/" in image:
            volume.error = f"cannot read {image} on {node}: {error.reason}"
        return volume
    return replace(volume, original=stored.size, data=stored.used)


def check_sizes(volumes: Mapping[str, NewVolume]) -> Iterator[Finding]:
    for option, volume in volumes.items():
        if not 0 < volume.size < volume.original:
            continue
        size, original = read_size(f"{volume.size // 1024}K"), read_size(f"{volume.original // 1024}K")
        if size != original and not is_rounded(original, size):
            yield Finding(f"{option}.size", f"{size} is less than the {original} of its source")


def check_storages(
    rebuild: Rebuild, volumes: Mapping[str, NewVolume], view: ClusterView, space: FreeSpace
) -> Iterator[Finding]:
    """C(space) has what the earlier rebuilds of the run take."""
    guest = rebuild.guest
    enabled = view.storages.read_on(guest.node)
    last_options: dict[str, str] = {}
    for option, volume in volumes.items():
        last_options[volume.storage] = option
    for name, option in last_options.items():
        if name in view.planned.storages:
            continue
        storage = enabled.get(name)
        if storage is None or not storage.is_active:
            yield Finding(
                option, f"storage {name} is not available on {guest.node}", pending=True, absent=f"storage {name}"
            )
        elif not storage.takes(guest.kind):
            yield Finding(option, f"storage {name} does not take the content type {guest.kind.content}")
        elif storage.total:
            yield from _check_space(rebuild, storage, volumes.values(), view, space)


def _check_space(
    rebuild: Rebuild, storage: NodeStorage, volumes: Iterable[NewVolume], view: ClusterView, space: FreeSpace
) -> Iterator[Finding]:
    abilities = view.storages.get(storage.name).abilities
    reserves = abilities is not None and abilities.reserves_for(rebuild.entry.kind)
    needed = 0
    for volume in volumes:
        if volume.storage != storage.name:
            continue
        if not reserves:
            needed += volume.data
        elif not volume.is_linked:
            needed += max(volume.size, volume.original)
    for old in view.storages.list_volumes(storage.node, storage.name, vmid=rebuild.item.key):
        if old.id in rebuild.volumes and old.used and not reserves:
            space.release(storage, old.used)
        elif old.id in rebuild.volumes:
            space.release(storage, old.size)
    free = space.count_free_bytes(storage)
    space.take(storage, needed)
    if needed > free:
        problem = f"it needs {units.size(needed)} on the storage {storage.name} of {storage.node}"
        yield Finding("", f"{problem}, which has {units.size(free)} without the old volumes", "Free some space")
