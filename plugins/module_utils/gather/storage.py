# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The pools, volume groups and mounts on the disks of a node, and shared volume groups.

An item is only gathered if its module would change nothing. The storage definitions are gathered in any case.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from typing import Any

from ..api.connection import Api
from ..ceph.osd.disks import GROUP, Disk, Disks
from ..core.errors import ApiError, Refused
from ..core.findings import Invalid, listed
from ..hardware import san, sysfs, zfs
from ..hardware.devices import Devices
from ..hardware.disks import is_on_san
from ..machine.machine import Machine
from ..storage import converge as local_storage
from ..storage import shared_lvm
from ..storage.file_systems import CLASSES, TOOLS, FileSystem
from ..storage.mount_points import NODE_MOUNTS
from ..storage.raid_levels import STRIPED
from ..storage.zpool import SECTIONS
from ..view.cluster import ClusterView
from .resources import Found

Item = dict[str, object]
Row = Mapping[str, Any]
_API = "/nodes/{node}/disks"
_DRAID = re.compile(r"draid\d:(\d+)d:\d+c:(\d+)s")
_BTRFS = {"raid10": "raid10", "raid1": "mirror", "single": "single"}


class _Node:
    """Its methods for each kind return an item, or raise C(Invalid) with the reason against it."""

    def __init__(self, api: Api, disks: Disks) -> None:
        self.api, self.disks = api, disks
        self.view = ClusterView(api)
        self.storages = self.view.storages.by_name
        self.notes: list[str] = []

    def candidates(self) -> Iterator[tuple[str, Callable[[], Item]]]:
        entries = [one for disk in self.disks.all.values() for one in disk.contents]
        imported = self._pools()
        for name in sorted({*imported, *(one["pool"] for one in entries if one.get("pool"))}):
            yield f"the ZFS pool {name}", partial(self._pool, name, imported=name in imported)
        shared = {one.settings.get("vgname") for one in self.storages.values() if one.type == "lvm" and one.is_shared}
        groups = {row["name"] for row in self.api.get(f"{_API}/lvm")["children"]}
        for name in sorted(one for one in groups - shared if not GROUP.fullmatch(one)):
            yield f"the volume group {name}", partial(self._group, name)
        units = {row["path"]: row for row in self.api.get(f"{_API}/directory")}
        data = [one for disk in self.disks.all.values() if not disk.facts["boot"] for one in disk.contents]
        places = {one["places"][0] for one in data if one["what"] == "mounted" and not units.keys() & one["places"]}
        for path in sorted({*units, *places}):
            yield f"the mount {path}", partial(self._mount, path, units.get(path))

    def _pools(self) -> list[str]:
        try:
            return [row["name"] for row in self.api.get(f"{_API}/zfs")]
        except ApiError as error:
            # without the tools or the kernel module, none is imported
            if "zfsutils-linux not installed" in str(error) or not self.disks.machine.path("/dev/zfs").exists():
                return []
            raise

    def _pool(self, name: str, *, imported: bool) -> Item:
        if not imported:
            raise Invalid("it is not imported")
        tree = self.api.get(f"{_API}/zfs/{name}")
        if tree["state"] != "ONLINE" or any(one.leaving for one in zfs.members(tree)):
            raise Invalid("one of its disks has failed or is being replaced")
        vdevs = zfs.vdevs(tree)
        item: Item = {"name": name, "type": "zfs", "devices": members(self.disks, vdevs), **layout(vdevs)}
        for option in CLASSES:
            if some := zfs.vdevs(tree, SECTIONS[option]):
                if len(some) > 1 and option != "cache":
                    raise Invalid(f"it has several {option} vdevs")
                item[option] = members(self.disks, some)
        self._try(item)
        for section in (one["name"] for one in tree["children"][1:] if one["name"] not in SECTIONS.values()):
            self.notes.append(f"the disks in '{section}' of the ZFS pool {name} have no option. They stay as they are")
        return item

    def _group(self, name: str) -> Item:
        devices = [whole(disk) for disk in self.disks.all.values() if name in disk.groups]
        if len(devices) != 1:
            raise Invalid("it is on several disks" if devices else "it is not on a local disk")
        thin = self.view.storages.get(name).type == "lvmthin"
        return self._try({"name": name, "type": "lvmthin" if thin else "lvm", "devices": devices})

    def _mount(self, path: str, unit: Row | None) -> Item:
        if unit is None:
            raise Invalid(f"it has no mount unit below {NODE_MOUNTS}")
        if unit.get("type") not in ("ext4", "xfs", "btrfs"):
            raise Invalid(f"its type is {unit.get('type') or 'not stated'}")
        item: Item = {"name": path.removeprefix(f"{NODE_MOUNTS}/"), "type": unit["type"], "devices": []}
        found = [disk for disk in self.disks.all.values() if FileSystem.from_config(item).on(disk)]
        if not found:
            raise Invalid("it is not mounted, or its disks cannot be identified")
        item["devices"] = list(map(whole, found))
        if any(disk.groups for disk in found):
            raise Invalid("it is on a logical volume")
        if unit["type"] == "btrfs" and len(found) > 1:
            uuid = next(one["uuid"] for one in found[0].contents if one.get("type") == "btrfs")
            profiles = sysfs.names(self.disks.machine, f"/sys/fs/btrfs/{uuid}/allocation/data")
            item["raidlevel"] = next((level for profile, level in _BTRFS.items() if profile in profiles), "single")
        return self._try(item)

    def _try(self, item: Item) -> Item:
        one = FileSystem.from_config(item)
        storage = self.view.storages.get(one.name).settings
        same = all(
            storage.get(key) == one.definition.get(key) for key in ("type", "pool", "vgname", "thinpool", "path")
        )
        if not same or local_storage.unlisted(self.api.client.node, [one], self.storages):
            raise Invalid(f"it is not the storage {one.name} of this node")
        if (tool := TOOLS.get(one.kind)) and not self.disks.machine.packages([tool])[tool]:
            raise Invalid(f"{tool} is not installed")
        try:
            planned = local_storage.plan(self.api, self.disks, [one], self.storages)
        except Refused as error:
            raise Invalid(f"it would be refused ({error.findings[0].problem})") from None
        if planned.missing or planned.steps or planned.warnings:
            raise Invalid("a run would change it")
        return item


def members(disks: Disks, vdevs: Sequence[zfs.Vdev]) -> list[str]:
    names = []
    for member in (one for vdev in vdevs for one in vdev.members):
        path = disks.real(member.path)
        found = [disk for disk in disks.all.values() if path in {one["device"] for one in disk.contents}]
        if not found:
            raise Invalid(f"{member.path} is not a local disk")
        names.append(whole(found[0]))
    return names


def whole(disk: Disk) -> str:
    """The name of a disk that has no other use."""
    partitions = [one for one in disk.contents if one["what"] == "partition" and one["type"] != "ZFS reserved"]
    if disk.facts["boot"]:
        raise Invalid("it is on a disk that the node boots from")
    if is_on_san(disk.facts) or any(one.get("kind") == "multipath device" for one in disk.contents):
        raise Invalid("it is on a LUN, which other nodes may see")
    if len(partitions) > 1:
        raise Invalid(f"{disk.name} has other partitions, too")
    if not disk.facts["stable_id"]:
        raise Invalid(f"{disk.path} has no name in /dev/disk/by-id")
    return disk.name


def layout(vdevs: Sequence[zfs.Vdev]) -> Item:
    first, count = vdevs[0], len(vdevs)
    if any((one.level, len(one.members)) != (first.level, len(first.members)) for one in vdevs):
        raise Invalid("its vdevs differ in level or width")
    if count > 1 and first.level not in STRIPED:
        raise Invalid(f"it has several vdevs of the level {first.level}")
    if draid := _DRAID.match(first.name):
        return {"raidlevel": first.level, "draid": {"data": int(draid[1]), "spares": int(draid[2])}}
    if count > 1 and (first.level, len(first.members)) == ("mirror", 2):
        return {"raidlevel": "raid10"}
    return {} if first.level == "single" else {"raidlevel": first.level, **({"vdevs": count} if count > 1 else {})}


def local(api: Api, disks: Disks, found: Found) -> None:
    node, items = _Node(api, disks), []
    for what, gather in node.candidates():
        try:
            items.append(gather())
        except Invalid as reason:
            node.notes.append(f"{what} is left out and stays as it is: {reason}")
    found.add("pve_storage_local", items)
    found.notes += [f"pve_storage_local: {note}" for note in node.notes]


def shared(api: Api, machine: Machine, devices: Devices, found: Found) -> None:
    survey, items = shared_lvm.Survey(api, machine, devices, early=False), []
    rows = {name: row for name, row in survey.storages.items() if row["type"] == "lvm" and row.get("shared")}
    groups = {row["name"]: row for row in api.get(f"{_API}/lvm")["children"]} if rows else {}
    for name, row in sorted(rows.items()):
        try:
            if sum(other["vgname"] == row["vgname"] for other in rows.values()) > 1:
                raise Invalid("another storage uses it, too")
            items.append(_shared(survey, row, groups.get(row["vgname"], {}).get("children", ())))
        except Invalid as reason:
            found.notes.append(
                f"pve_storage_shared: the volume group of {name} is left out and stays as it is: {reason}"
            )
    found.add("pve_storage_shared", items)


def _shared(survey: shared_lvm.Survey, storage: Row, volumes: Sequence[Row]) -> Item:
    if options := [option for option in ("base", "nodes") if storage.get(option)]:
        raise Invalid(f"the storage has the option {listed(options)}")
    if len(volumes) != 1:
        raise Invalid("it is on several LUNs" if volumes else "this node does not see it")
    wwids = san.wwids(survey.machine, sysfs.real(survey.machine, volumes[0]["name"]))
    if not wwids:
        raise Invalid(f"{volumes[0]['name']} is not a whole LUN with a WWID")
    name, vgname = storage["storage"], storage["vgname"]
    item: Item = {"name": name, "wwid": wwids[0], **({"vgname": vgname} if vgname != name else {})}
    wanted = [shared_lvm.Group.from_config(item)]
    try:
        differs = any(shared_lvm.check(wanted)) or any(survey.plan(wanted))
    except Refused:
        differs = True
    if differs:
        raise Invalid(f"a run would not accept it on the LUN {wwids[0]}")
    return item
