# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The disks and mounts that the datastores of a backup server are on. An item is only gathered if it would change nothing."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from pathlib import PurePosixPath
from typing import Any

from ..api.connection import Api
from ..ceph.osd.disks import Disks
from ..core.errors import Refused
from ..core.findings import Invalid
from ..definitions.option import spec_of
from ..hardware import zfs
from ..machine import fstab
from ..pbs.options import DatastoreDisk
from ..storage import converge
from ..storage.file_systems import FileSystem
from ..storage.mount_points import MOUNTS
from . import storage
from .resources import Found

Item = dict[str, Any]


def gather(api: Api, disks: Disks, found: Found) -> None:
    listed, mounted = fstab.entries(disks.machine), fstab.mounted_types(disks.machine)
    paths = [row["path"] for row in api.get("/config/datastore") if not row.get("backing-device")]
    items: dict[str, list[Item]] = {"pbs_server_disks": [], "pbs_server_mounts": []}
    for place in sorted({_closest(path, [*listed, *mounted]) for path in paths} - {"/"}):
        variable = "pbs_server_mounts" if place in listed else "pbs_server_disks"
        try:
            items[variable].append(
                _mount(place, listed[place], mounted) if place in listed else _disk(api, disks, place)
            )
        except Invalid as reason:
            found.notes.append(f"{variable}: {place} is left out and stays as it is: {reason}")
    for variable, some in items.items():
        found.add(variable, some)


def _closest(path: str, places: Iterable[str]) -> str:
    above = [one for one in places if PurePosixPath(path).is_relative_to(one)]
    return max(above, key=len, default="/")


def _mount(place: str, entry: list[str], mounted: Collection[str]) -> Item:
    source, kind, options = entry
    if fstab.HIDDEN in options:
        raise Invalid("its line in /etc/fstab has a password")
    if place.rstrip("/") not in mounted:
        raise Invalid("it is not mounted")
    return {"path": place, "src": source, "fstype": kind, "opts": options}


def _disk(api: Api, disks: Disks, place: str) -> Item:
    # a dataset belongs to its pool
    name = place.removeprefix(f"{MOUNTS}/").partition("/")[0]
    if not name:
        raise Invalid(f"it is neither below {MOUNTS} nor in /etc/fstab")
    contents = [(disk, one) for disk in disks.all.values() for one in disk.contents]
    if any(one.get("pool") == name for _disk, one in contents):
        item = _pool(api, disks, name)
    elif own := [(disk, one) for disk, one in contents if one["what"] == "mounted" and place in one["places"]]:
        kind = fstab.mounted_types(disks.machine).get(place)
        if kind not in ("ext4", "xfs") or own[0][0].groups or place != f"{MOUNTS}/{name}":
            raise Invalid(f"it is not ext4 or XFS on a disk of its own, directly below {MOUNTS}")
        item = {"name": name, "devices": [storage.whole(own[0][0])], **({} if kind == "ext4" else {"filesystem": kind})}
    else:
        raise Invalid("it is not on a local disk")
    try:
        planned = converge.plan(api, disks, [FileSystem.from_config(item)])
    except Refused as error:
        raise Invalid(f"it would be refused ({error.findings[0].problem})") from None
    if planned.missing or planned.steps:
        raise Invalid("a run would change it")
    return item


def _pool(api: Api, disks: Disks, name: str) -> Item:
    tree = api.get(f"/nodes/{{node}}/disks/zfs/{name}")
    if tree["state"] != "ONLINE":
        raise Invalid("one of the disks of its pool has failed")
    vdevs = zfs.vdevs(tree)
    item = {"name": name, "devices": storage.members(disks, vdevs), "filesystem": "zfs", **storage.layout(vdevs)}
    special = zfs.vdevs(tree, "special")
    if len(special) == 1:
        item["special"] = storage.members(disks, special)
    if item.keys() - spec_of(DatastoreDisk).keys() or len(tree["children"][1:]) > ("special" in item):
        raise Invalid("no option describes the layout of its pool")
    return item
