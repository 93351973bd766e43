# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Volumes that have the VMID of a new guest. They are often all that is left of a guest whose configuration was lost.

Proxmox gives the new guest the next free name, and says nothing (find_free_diskname in PVE/Storage/Plugin.pm).
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...api.connection import Api
from ...core.changes import Change
from ...core.errors import ApiError, ConnectionLost
from ...core.findings import Finding, listed
from ...core.kinds import read_bool
from ..volume_ids import VolumeId

OPTION = "ignore_volumes"
_SUBVOLUME_TYPES = ("zfspool",)
_FILE_TYPES = ("dir", "nfs", "cifs", "glusterfs", "btrfs")


@dataclass(frozen=True)
class Place:
    """A storage as one node sees it."""

    node: str
    storage: str
    type: str
    shared: bool
    available: bool
    content: Collection[str]


class StrayVolumes:
    """C(rows) is the answer of C(/cluster/resources). Each storage is listed once, for all new guests."""

    def __init__(self, api: Api, rows: Sequence[Mapping[str, Any]]) -> None:
        self._api = api
        self._places = _list_places(rows)
        self._listings: dict[tuple[str, str], list[str]] = {}

    def check(self, change: Change, name: str, node: str, storages: Collection[str]) -> Iterator[Finding]:
        """Refuse a guest beside such volumes on its own C(storages), and warn of those on other storages."""
        consent = f"{change.key} {name}".strip()
        if consent in (self._api.options.get(OPTION) or ()):
            return
        own: list[str] = []
        others: list[str] = []
        for place in self._choose_places(node, storages):
            for volume in self._find_volumes(place, change.key):
                # the item takes its data from there
                if volume in repr(change.goal.values):
                    continue
                found = own if place.storage in storages else others
                found.append(volume if place.shared else f"{volume} on {place.node}")
        if own:
            problem = f"a new guest would start without the data in {listed([*own, *others])}, which has this VMID"
            hint = (
                f"To use that data, put {change.key}.conf back into /etc/pve/nodes, see 'Recover a lost configuration' in"
                f" docs/troubleshooting.md. To create the guest anyway, set {OPTION}: ['{consent}']"
            )
            yield change.finding("vmid", problem, hint)
        elif others:
            problem = f"{listed(others)} has this VMID, and may hold the data of an earlier guest"
            yield change.finding("vmid", problem, warning=True)

    def _choose_places(self, node: str, storages: Collection[str]) -> Iterator[Place]:
        """A pool that was imported a moment ago does not count as available yet."""
        seen_shared = set()
        for place in sorted(self._places, key=lambda place: place.node != node):
            if place.storage in seen_shared or not (place.available or place.storage in storages):
                continue
            if place.shared:
                seen_shared.add(place.storage)
            yield place

    def _find_volumes(self, place: Place, vmid: str) -> Iterator[str]:
        if "images" not in place.content:
            yield from self._probe_volumes(place, vmid)
            return
        for text in self._list_volumes(place):
            volume = VolumeId.parse(text)
            if volume and volume.owner == vmid and "-cloudinit" not in text:
                yield text

    def _list_volumes(self, place: Place) -> list[str]:
        """A storage that cannot be listed fails the creation itself, if the guest needs it."""
        if (place.node, place.storage) not in self._listings:
            try:
                rows = self._api.get(f"/nodes/{place.node}/storage/{place.storage}/content", content="images")
            except (ApiError, ConnectionLost):
                rows = []
            self._listings[place.node, place.storage] = sorted(row["volid"] for row in rows)
        return self._listings[place.node, place.storage]

    def _probe_volumes(self, place: Place, vmid: str) -> Iterator[str]:
        """Proxmox lists a volume without a guest as C(images), so a storage that is only for containers hides it."""
        for name in _guess_volume_names(place.type, vmid):
            try:
                self._api.get(f"/nodes/{place.node}/storage/{place.storage}/content/{place.storage}:{name}")
            except (ApiError, ConnectionLost):
                continue
            yield f"{place.storage}:{name}"


def _guess_volume_names(storage_type: str, vmid: str) -> Iterator[str]:
    """A restore or a move may give the root file system a later number."""
    for number in range(3):
        if storage_type in _SUBVOLUME_TYPES:
            yield f"subvol-{vmid}-disk-{number}"
        elif storage_type in _FILE_TYPES:
            yield f"{vmid}/vm-{vmid}-disk-{number}.raw"
        else:
            yield f"vm-{vmid}-disk-{number}"
    if storage_type in _FILE_TYPES:
        yield f"{vmid}/subvol-{vmid}-disk-0.subvol"


def _list_places(rows: Sequence[Mapping[str, Any]]) -> list[Place]:
    """Return the storages for guests on the nodes that are online."""
    offline = {row["node"] for row in rows if row["type"] == "node" and row.get("status") == "offline"}
    places = []
    for row in rows:
        content = str(row.get("content", "")).split(",")
        if row["type"] != "storage" or row["node"] in offline or not {"images", "rootdir"}.intersection(content):
            continue
        shared, available = read_bool(row.get("shared", 0)), row.get("status") == "available"
        places.append(Place(row["node"], row["storage"], str(row.get("plugintype")), shared, available, content))
    return places
