# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How to tell that a disk of this node is a LUN that another node uses, too."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..api.connection import Api
from ..ceph.osd.disks import Disk, Disks
from ..core.errors import ApiError
from ..core.findings import Finding
from ..guest_config.storages import Storage
from ..view.cluster import ClusterView
from .file_systems import FileSystem

HINT = "Only one host can use a disk. For a LUN that nodes share, see SAN in the README of the role pve_storage"
# As udev, multipath and sysfs write it. The digit 2 or 3 in front is the type of the identifier.
_WWN = re.compile(
    r"(?:(?:wwn-)?0x|(?:scsi-|dm-name-|dm-uuid-mpath-)[23]|(?:nvme-|wwn-|dm-name-|dm-uuid-mpath-)?(?:naa|eui|uuid)\.)"
    r"([0-9a-f][0-9a-f-]{15,})"
)


def wwn(name: str) -> str | None:
    """The digits of a World Wide Name, also of one in a device path. Other names may repeat on different disks."""
    match = _WWN.fullmatch(name.rpartition("/")[2].lower())
    return match[1] if match and match[1].strip("0-") else None


def shareable(disks: Iterable[Mapping[str, Any]]) -> set[str]:
    """The WWNs in facts of disks. Cheap disks and USB adapters repeat theirs, and cannot be shared anyway."""
    names = [disk.get("wwn") or "" for disk in disks if disk.get("transport") not in ("sata", "nvme", "usb")]
    return set(filter(None, map(wwn, names)))


def claimed(disks: Disks, wanted: Sequence[FileSystem]) -> list[str]:
    found = [disks.find(device) for one in wanted for group in one.groups.values() for device in group]
    return sorted(shareable(disk.facts for disk in found if disk))


def taken(api: Api, disks: Disks, one: FileSystem, storage: Storage) -> Iterator[Finding]:
    """Before this node starts to use a file system that exists: another node of the storage may have created it."""
    suspects = [disk for disk in disks.all.values() if one.on(disk) and shareable([disk.facts])]
    if not suspects:
        return
    nodes = storage.nodes or list(ClusterView(api).nodes.by_name)
    own = _identities(api, api.client.node)
    for node in sorted(set(nodes) - {api.client.node}):
        for disk in suspects:
            if disk.path not in own:
                yield _uncertain(one, disk, node, "Proxmox VE does not list it as a local disk")
                continue
            try:
                if own[disk.path] in _identities(api, node).values():
                    yield one.finding("devices", f"{disk.name} is the LUN on which {node} has this storage", HINT)
            except ApiError as error:
                yield _uncertain(one, disk, node, error.message)


def _identities(api: Api, node: str) -> dict[str, tuple[object, object]]:
    """Proxmox reports only the first half of a long WWN, which all LUNs of an array may have in common."""
    rows = api.get(f"/nodes/{node}/disks/list", skipsmart=True)
    return {row["devpath"]: (row.get("wwn"), row.get("serial")) for row in rows}


def _uncertain(one: FileSystem, disk: Disk, node: str, reason: str) -> Finding:
    hint = f"If no other node uses it, add this node with 'pvesm set {one.name} --nodes'"
    return one.finding("devices", f"{disk.name} may be the LUN on which {node} has this storage: {reason}", hint)
