# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the node has all that the new guest needs. For any other new guest, Proxmox's own error comes in time."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from functools import cached_property
from http import HTTPStatus

from ....api import guest_locks
from ....api.connection import Api
from ....core import units
from ....core.changes import Change, read_present
from ....core.errors import ApiError, ProxmoxError
from ....core.findings import Finding, missing
from ....core.kinds import read_bool
from ....core.resource import Item
from ...content_types import takes
from ...mappings import HardwareMapping
from ...replication import copies
from ...replication.job_state import Job
from ...sdn.objects import Vnet
from ...storage import Storage
from ...storage_types import Abilities, abilities
from .. import foreign, located
from ..cloning import Cloning
from ..goal import GuestGoal
from ..hardware import actual_slots, media
from ..images import GuestImage, volume_id
from ..node_files import NodeFiles
from ..slots import given, is_rounded, number_of_bytes, read_size
from ..snippets import GuestSnippet
from .journal import Rebuild


@dataclass
class Volume:
    """Sizes are in bytes, and 0 if unknown. C(original): the size of its source. C(data): what that takes at least."""

    storage: str
    size: int = 0
    original: int = 0
    data: int = 0
    linked: bool = False
    replicated: bool = True
    # why its image cannot be read
    error: str = ""


class Supplies:
    """Counts down the space that the rebuilds of one run take. C(new): the guests that the run creates, by VMID."""

    def __init__(self, guest: GuestGoal, api: Api, new: Mapping[str, Change]) -> None:
        self._guest = guest
        self._api = api
        self._new = new
        self._taken: Counter[tuple[str, str]] = Counter()

    def obstacles(self, rebuild: Rebuild) -> Iterator[Finding]:
        values, node = self._new[rebuild.item.key].goal.values, rebuild.entry.node
        source = self._clone_source(values)
        if source.get("lock") not in (None, guest_locks.BACKUP):
            yield Finding("clone", f"its source is locked ({source['lock']})")
        volumes = self._volumes(node, self._new[rebuild.item.key], source)
        yield from _shrinking(volumes)
        yield from self._storages(rebuild, volumes)
        yield from self._bridges(rebuild, values, source)
        yield from self._snippets(node, source | values)
        yield from self._paths(node, values)
        yield from self._mappings(node, source | values)
        yield from self._replication(rebuild, values, volumes)
        for place, volume in volumes.items():
            if volume.error:
                yield Finding(place, volume.error, pending=True)

    def _replication(self, rebuild: Rebuild, values: Item, volumes: Mapping[str, Volume]) -> Iterator[Finding]:
        jobs = [Job.of({**row, "guest": rebuild.item.key}) for row in rebuild.entry.ties.replication]
        storages = {place: volume.storage for place, volume in volumes.items() if volume.replicated}
        for finding in copies.Pools(self._api).unfit(jobs, storages):
            yield replace(finding, warning=False)
        for place, entry in self._guest.volumes(values):
            if jobs and entry.get("source", "").startswith("/") and _is_replicated(entry):
                yield Finding(place, f"job {jobs[0].id} cannot replicate {entry['source']}", "Set replicate: false")

    def _clone_source(self, values: Item) -> Item:
        """Return its options, with C(node) and C(lock). The checks of a new guest name one that cannot be read."""
        vmid = str(values.get("clone"))
        if vmid in self._new:
            return self._new[vmid].goal.values
        row = located.guests(self._api).get(vmid)
        if row is None or row["type"] != self._guest.type or located.offline(self._api, [row]):
            return {}
        settings = dict(self._api.get(f"{located.path(row)}/config", current=True))
        settings.pop("lxc", None)
        found = read_present(self._guest, [self._guest.parsed(settings) | {"vmid": vmid}])[vmid]
        return {**found.values, "node": row["node"], "lock": settings.get("lock")}

    def _volumes(self, node: str, change: Change, source: Item) -> dict[str, Volume]:
        """Return the volumes of the new guest by the options that describe them."""
        values = change.goal.values
        found = self._imported(node, values)
        if source.get("node"):
            found = self._cloned(change, source)
        copied_places = _copied_places(values, source, found)
        initial = values.get("create_only") or ()
        for stated, entry in self._guest.volumes(values):
            place = copied_places.get(stated, stated)
            if place not in found and "storage" in entry:
                found[place] = Volume(entry["storage"])
                self._measure(node, entry.get("import_from", ""), found[place])
            if place not in found or place in ("efidisk", "tpmstate"):
                continue
            volume = found[place]
            volume.size = _size(entry)
            volume.replicated &= _is_replicated(entry)
            if f"{stated}.size" in initial:
                # a larger source meets a default size
                volume.size = max(volume.size, volume.original)
        return found

    def _cloned(self, change: Change, source: Item) -> dict[str, Volume]:
        cloning = Cloning(self._guest, self._api)
        linked = not cloning.is_full(source, change.goal.values)
        found = {}
        for place, entry in self._guest.volumes(cloning.predicted(change, self._new, source) or {}):
            if "storage" in entry:
                found[place] = Volume(
                    entry["storage"], original=_size(entry), linked=linked, replicated=_is_replicated(entry)
                )
        return found

    def _imported(self, node: str, values: Item) -> dict[str, Volume]:
        if not values.get("source"):
            return {}
        try:
            disks = foreign.described(self._api, node, values["source"]["volume"]).get("disks") or {}
        except ApiError:
            return {}
        found = {}
        for slot, disk in disks.items():
            storage = given(values.get("disks")).get(slot, {}).get("storage") or values["source"]["storage"]
            size = int(disk.get("size") or 0) if isinstance(disk, Mapping) else 0
            found[f"disks.{slot}"] = Volume(storage, original=size)
        return found

    def _measure(self, node: str, image: str, volume: Volume) -> None:
        to_come = {volume_id(one) for one in self._api.expected(GuestImage)}
        if not re.match(r"[^/:]+:", image) or ".ova/" in image or image in to_come:
            return
        try:
            about = self._api.get(f"/nodes/{node}/storage/{image.partition(':')[0]}/content/{image}")
        except ApiError as error:
            if error.status == HTTPStatus.INTERNAL_SERVER_ERROR and ":import/" in image:
                volume.error = f"cannot read {image} on {node}: {error.reason}"
            return
        volume.original, volume.data = int(about.get("size") or 0), int(about.get("used") or 0)

    def _storages(self, rebuild: Rebuild, volumes: Mapping[str, Volume]) -> Iterator[Finding]:
        node = rebuild.entry.node
        rows = {row["storage"]: row for row in self._api.get(f"/nodes/{node}/storage", enabled=True)}
        content = "rootdir" if self._guest.type == "lxc" else "images"
        places: dict[str, list[str]] = {}
        for place, volume in volumes.items():
            places.setdefault(volume.storage, []).append(place)
        for storage, on_storage in places.items():
            place = on_storage[-1]
            if storage in self._api.expected(Storage):
                continue
            row = rows.get(storage)
            if row is None or not read_bool(row.get("active", 0)):
                problem = f"storage {storage} is not available on {node}"
                yield Finding(place, problem, pending=True, absent=f"storage {storage}")
            elif not takes(row.get("content"), content):
                yield Finding(place, f"storage {storage} does not take the content type {content}")
            elif row.get("total"):
                yield from self._space(rebuild, row, [volumes[one] for one in on_storage])

    def _space(self, rebuild: Rebuild, row: Item, volumes: list[Volume]) -> Iterator[Finding]:
        node, storage = rebuild.entry.node, row["storage"]
        reserves = self._abilities(storage).reserves_for(self._guest.type)
        needed = 0
        for volume in volumes:
            if not reserves:
                needed += volume.data
            elif not volume.linked:
                needed += max(volume.size, volume.original)
        key = (storage, node)
        if read_bool(row.get("shared", 0)):
            key = (storage, "")
        for old in self._api.get(f"/nodes/{node}/storage/{storage}/content", vmid=rebuild.item.key):
            if old["volid"] in rebuild.volumes:
                self._taken[key] -= _occupied(old, reserves=reserves)
        free = max(0, int(row.get("avail") or 0) - self._taken[key])
        self._taken[key] += needed
        if needed > free:
            problem = f"it needs {units.size(needed)} on the storage {storage} of {node}"
            yield Finding("", f"{problem}, which has {units.size(free)} without the old volumes", "Free some space")

    def _abilities(self, storage: str) -> Abilities:
        return abilities(self._definitions.get(storage, {})) or Abilities()

    @cached_property
    def _definitions(self) -> dict[str, Item]:
        return {row["storage"]: row for row in self._api.get("/storage")}

    def _bridges(self, rebuild: Rebuild, values: Item, source: Item) -> Iterator[Finding]:
        """Only those that the old guest does not use. Once it is destroyed, the start names a missing one."""
        if rebuild.old is None:
            return
        node = rebuild.entry.node
        wanted = _bridges_of(source) | _bridges_of(values)
        if (values.get("source") or {}).get("bridge") and not wanted:
            wanted["source.bridge"] = values["source"]["bridge"]
        known = self._api.expected(Vnet) | set(_bridges_of(rebuild.old.values).values())
        if not known.issuperset(wanted.values()):
            known |= {row["iface"] for row in self._api.get(f"/nodes/{node}/network", type="any_bridge")}
        for place, bridge in wanted.items():
            if bridge not in known:
                yield Finding(place, f"{missing('bridge', bridge, known)} on {node}", pending=True)

    def _snippets(self, node: str, values: Item) -> Iterator[Finding]:
        for option in ("hookscript", "cicustom"):
            for storage, name in re.findall(r"([\w.-]+):snippets/([^,]+)", values.get(option) or ""):
                if f"{storage} {name}" in self._api.expected(GuestSnippet):
                    continue
                rows = self._api.get(f"/nodes/{node}/storage/{storage}/content", content="snippets")
                names = [row["volid"].partition("/")[2] for row in rows]
                if name not in names:
                    yield Finding(option, f"{missing('snippet', name, names)} on {node}", pending=True)

    def _paths(self, node: str, values: Item) -> Iterator[Finding]:
        """Images, disks, directories and devices of the node."""
        entries = dict(self._guest.volumes(values))
        entries |= {f"devices.{slot}": entry for slot, entry in given(values.get("devices")).items()}
        for place, entry in entries.items():
            path = entry.get("import_from") or entry.get("source") or entry.get("path") or ""
            # the second step of a new VM would take such a volume for its own disk, and fail
            if self._guest.type == "qemu" and re.match(r"[^/:]+:", entry.get("source", "")):
                yield Finding(f"{place}.source", f"expected a path on the node, found the volume {entry['source']}")
            if not path.startswith("/"):
                continue
            try:
                NodeFiles(self._api).work(node, 'stat -L "$1"', path)
            except ProxmoxError as error:
                yield Finding(place, error.message.removesuffix("."), pending=True)

    def _mappings(self, node: str, values: Item) -> Iterator[Finding]:
        for option, kind, key in (("pci", "pci", "mapping"), ("usb", "usb", "mapping"), ("virtiofs", "dir", "dirid")):
            for slot, device in given(values.get(option)).items():
                if key not in device or f"{kind}:{device[key]}" in self._api.expected(HardwareMapping):
                    continue
                rows = self._api.get(f"/cluster/mapping/{kind}")
                names = [row["id"] for row in rows if f"node={node}" in ",".join(row.get("map", ())).split(",")]
                if device[key] not in names:
                    problem = f"{missing('hardware mapping', device[key], names)} on {node}"
                    yield Finding(f"{option}.{slot}.{key}", problem, pending=True)


def _copied_places(values: Item, source: Item, copied: Collection[str]) -> dict[str, str]:
    """Return the disks that a copy has from its source, by the places that stand for them in its item (C(adapt))."""
    disks = source.get("disks")
    if disks is None:
        disks = {place.removeprefix("disks."): {} for place in copied if place.startswith("disks.")}
    found = {}
    for stated, actual in actual_slots(values, {**source, "disks": given(disks)}).items():
        if f"disks.{actual}" in copied:
            found[f"disks.{stated}"] = f"disks.{actual}"
    return found


def _shrinking(volumes: Mapping[str, Volume]) -> Iterator[Finding]:
    for place, volume in volumes.items():
        if not 0 < volume.size < volume.original:
            continue
        size, original = (read_size(f"{one // 1024}K") for one in (volume.size, volume.original))
        if size != original and not is_rounded(original, size):
            yield Finding(f"{place}.size", f"{size} is less than the {original} of its source")


def _occupied(volume: Item, *, reserves: bool) -> int:
    """Return the bytes that a row of a storage's content takes."""
    if volume.get("used") and not reserves:
        return int(volume["used"])
    return int(volume.get("size") or 0)


def _size(entry: Item) -> int:
    return number_of_bytes(entry.get("size") or "0G")


def _is_replicated(entry: Item) -> bool:
    return media(entry) == "disk" and entry.get("replicate") is not False


def _bridges_of(values: Item) -> dict[str, str]:
    networks = given(values.get("networks"))
    return {f"networks.{slot}.bridge": network["bridge"] for slot, network in networks.items() if "bridge" in network}
