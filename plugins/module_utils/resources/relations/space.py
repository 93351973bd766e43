# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the volumes that a run creates, grows or copies fit their storages."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace

from ...core import awaited
from ...core.findings import Finding
from ...core.parsers import MIB
from ...guest_config.devices import find_storage
from ...guest_config.guest import Guest
from ...guest_config.needs import Needs
from ...guest_config.volume_id import VolumeId, name_of
from ...view.cluster import ClusterView
from ...view.fit import CHECKS, Obstacle, list_obstacles, take_space
from .picture import Allocation

_MORE_ROOM = (*awaited.phases("storage.disks", "ceph.osds"), "dataset: quota")


def check_space(
    view: ClusterView, guest: Guest, allocations: Iterable[Allocation], *, takes: bool = True
) -> Iterator[Obstacle]:
    """C(takes): the next guest of the run finds less room."""
    by_node: dict[str, dict[str, tuple[int, int]]] = {}
    for allocation in allocations:
        if not view.nodes.is_online(allocation.node):
            continue
        space = by_node.setdefault(allocation.node, {})
        least, most = space.get(allocation.storage, (0, 0))
        more_least, more_most = _measure(view, guest, allocation)
        space[allocation.storage] = least + more_least, most + more_most
    for node, space in by_node.items():
        needs = Needs(guest, space=space)
        obstacles = list_obstacles(view, needs, node, CHECKS.keys() - {"space"})
        for obstacle in obstacles:
            if obstacle.is_known:
                yield replace(obstacle, hint="Free some space, or choose another storage")
        if takes and all(obstacle.is_known and not obstacle.is_certain for obstacle in obstacles):
            take_space(view, needs, node)


def describe_space(obstacle: Obstacle) -> Finding:
    """In check mode, the rest of the run is still shown."""
    return replace(obstacle.as_finding(), pending=True, awaits=_MORE_ROOM)


def _measure(view: ClusterView, guest: Guest, allocation: Allocation) -> tuple[int, int]:
    """Return the least and the most bytes. Even an empty volume on thin storage needs some."""
    abilities = view.storages.get_settled(allocation.storage).abilities
    size = max(allocation.size, MIB)
    if abilities and abilities.reserves_for(guest.kind.type):
        return size, size
    if allocation.is_growth:
        return 0, size
    data = 0
    if allocation.original and abilities and not abilities.may_compress:
        data = _read_used_bytes(view, *allocation.original)
    return min(max(data, MIB), size), size


def _read_used_bytes(view: ClusterView, node: str, volume: str) -> int:
    """A copy leaves out the zeros of a preallocated file."""
    parsed = VolumeId.parse(volume)
    is_preallocated = view.storages.get(find_storage(volume)).settings.get("preallocation") in ("falloc", "full")
    if is_preallocated or not (parsed and view.nodes.is_online(node)):
        return 0
    for stored in view.storages.find_volumes(node, find_storage(volume), vmid=parsed.owner):
        if name_of(stored.id) == name_of(volume):
            return stored.used
    return 0
