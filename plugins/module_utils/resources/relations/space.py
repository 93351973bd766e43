# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the volumes that a run creates, grows or copies fit their storages."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace

from ...core.parsers import MIB
from ...guests.devices import find_storage
from ...guests.guest import Guest
from ...guests.needs import Needs
from ...guests.volume_id import VolumeId, name_of
from ...view.cluster import ClusterView
from ...view.fit import CHECKS, Obstacle, list_obstacles, take_space
from .picture import Allocation


def check_space(
    view: ClusterView, guest: Guest, allocations: Iterable[Allocation], *, takes: bool = True
) -> Iterator[Obstacle]:
    """C(takes): the next guest of the run finds less room."""
    by_node: dict[str, dict[str, tuple[int, int]]] = {}
    for allocation in allocations:
        if not view.is_online(allocation.node):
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


def _measure(view: ClusterView, guest: Guest, allocation: Allocation) -> tuple[int, int]:
    """Return the least and the most bytes. Even an empty volume on thin storage needs some."""
    abilities = view.get_settled_storage(allocation.storage).abilities
    size = max(allocation.size, MIB)
    if abilities and abilities.reserves_for(guest.kind.type):
        return size, size
    if allocation.is_growth:
        return 0, size
    data = _read_used_bytes(view, *allocation.original) if allocation.original else 0
    return min(max(data, MIB), size), size


def _read_used_bytes(view: ClusterView, node: str, volume: str) -> int:
    parsed = VolumeId.parse(volume)
    if not (parsed and view.is_online(node)):
        return 0
    for stored in view.find_volumes(node, find_storage(volume), vmid=parsed.owner):
        if name_of(stored.id) == name_of(volume):
            return stored.used
    return 0
